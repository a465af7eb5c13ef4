using System.Runtime.InteropServices;
using Holdfast.Blocks.Devices;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Linux.Qemu;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Overlays;

/// <summary>The device or file that a disk is mirrored to. While it is open, it cannot be mounted or served.</summary>
internal sealed class MirrorTarget : IDisposable
{
    private const uint OwnerOnly = 0x180; // 0600
    private const uint BirthTime = 0x800;
    private const int SampleBytes = 1 << 20;
    private const int Samples = 64;

    private readonly SafeFileHandle _handle;

    private MirrorTarget(string path, SafeFileHandle handle, LibC.Statx status)
    {
        (Path, _handle, IsDevice) = (path, handle, status.IsBlockDevice);
        Identity = IsDevice ? DeviceIdentity.Of(status) : $"inode {status.Inode} {status.Born.TotalNanoseconds}";
    }

    public string Path { get; }

    public bool IsDevice { get; }

    /// <summary>Gets what tells it from another at the same path; null for a device with no serial number.</summary>
    public string? Identity { get; }

    private long Length => LibC.lseek(_handle, 0, LibC.SeekEnd);

    /// <summary>Validates a path that the user gave, and returns it normalized.</summary>
    /// <param name="overlays">The directory that a discard deletes, so that no target may be in it.</param>
    public static string Resolve(string path, string overlays)
    {
        if (!path.StartsWith('/') || path.Any(char.IsControl))
            throw Unusable(path, "it must be an absolute path without control characters");
        path = System.IO.Path.GetFullPath(path);
        var file = File.Exists(path) ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path : path;
        for (var parent = Directory.GetParent(file); parent is not null; parent = parent.Parent)
        {
            if (InodeOf(parent.FullName) == InodeOf(overlays))
                throw Unusable(path, "it is among the overlays, which a discard deletes");
        }

        return path;

        static (uint, uint, ulong)? InodeOf(string directory) =>
            LibC.statx(LibC.AtCurrentDirectory, directory, 0, LibC.BasicStats, out var status) == 0
                ? (status.DeviceMajor, status.DeviceMinor, status.Inode)
                : null;
    }

    /// <summary>Opens the target of a new mirror. A missing or empty file is given the disk's length.</summary>
    /// <remarks>The length is padded, so that a VM role can use the file on a shared volume.</remarks>
    public static MirrorTarget OpenNew(string path, long length, bool overwrite) =>
        Open(
            path,
            create: !path.StartsWith("/dev/", StringComparison.Ordinal), // A mistyped device must not become a file.
            target =>
            {
                if (target.Identity is null)
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "mirror.target-unidentified",
                        $"{path} has no serial number or UUID, so it could not be recognized after a restart.",
                        "Give it a serial number, or use a logical volume or a file on it."
                    );
                target.RequireUnused();
                if (!target.IsDevice && target.Length == 0)
                    RandomAccess.SetLength(target._handle, RawImageAlignment.Pad(length));
                target.RequireLength(length);
                if (!overwrite && target.HoldsData())
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "mirror.target-not-empty",
                        $"{path} holds data.",
                        "To destroy it, add --overwrite (overwrite in the request)."
                    );
                target.ForgetWriteErrors();
                if (!target.IsDevice)
                    DurableFolder.Sync(System.IO.Path.GetDirectoryName(path)!, ifSupported: true);
            }
        );

    /// <summary>Opens the target of an interrupted mirror. It will be overwritten, so it must be the same.</summary>
    public static MirrorTarget OpenInterrupted(DiskRecord record, long length) =>
        Open(record.Target!, create: false, target =>
        {
            target.RequireSame(record);
            target.RequireUnused();
            target.RequireLength(length);
            target.ForgetWriteErrors();
        });

    /// <summary>Opens a moved disk's target. Any other device or file must not be served as the disk.</summary>
    public static MirrorTarget OpenMoved(DiskRecord record, long length) =>
        Open(record.Target!, create: false, target =>
        {
            target.RequireSame(record);
            target.RequireLength(length);
        });

    /// <summary>Returns its first bytes as a disk, which is usable until this is disposed.</summary>
    public IBlockDevice AsDevice(long length, TimeProvider time) =>
        new FileBlockDevice(Path, (_handle, length), new(time, _ => { }), time);

    public void Dispose() => _handle.Dispose();

    private static MirrorTarget Open(string path, bool create, Action<MirrorTarget> check)
    {
        // On a device, O_EXCL without O_CREAT fails if it or a partition is mounted, or held by LVM or RAID.
        const int Flags = LibC.ReadWrite | LibC.Exclusive | LibC.CloseOnExec | LibC.NonBlocking;
        var exists = LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var status) == 0;
        if (exists && !status.IsBlockDevice && !status.IsRegularFile)
            throw Unusable(path, "it is neither a block device nor a file");
        var descriptor = LibC.open(path, Flags | (create && !exists ? LibC.Create : 0), OwnerOnly);
        if (descriptor < 0)
        {
            throw Marshal.GetLastPInvokeError() == Errno.Busy
                ? InUse(path)
                : Unusable(path, Marshal.GetLastPInvokeErrorMessage());
        }

        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        try
        {
            if (LibC.statx(handle, "", LibC.AtEmptyPath, LibC.BasicStats | BirthTime, out status) != 0)
                throw new IOException(Marshal.GetLastPInvokeErrorMessage());
            var target = new MirrorTarget(path, handle, status);
            if (!target.IsDevice && !ImageFileLock.TryLockForQemu(handle, path))
                throw InUse(path);
            check(target);
            return target;
        }
        catch (Exception error)
        {
            handle.Dispose();
            if (error is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
                throw Unusable(path, error.Message);
            throw;
        }
    }

    // Linux reports a lost write to whoever flushes next, even long after an outage. The mirror rewrites every block.
    private void ForgetWriteErrors() => _ = LibC.fdatasync(_handle);

    private void RequireSame(DiskRecord record)
    {
        if (Identity is null || Identity != record.TargetIdentity)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "mirror.target-changed",
                $"{Path} is not the original target: its identity is '{Identity}', not '{record.TargetIdentity}'.",
                "Check which disk has this name now."
            );
    }

    private void RequireLength(long length)
    {
        if (Length < length)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "mirror.target-too-small",
                $"{Path} has {Length} bytes, but the disk needs {length}.",
                "Choose a larger target."
            );
    }

    private void RequireUnused()
    {
        if (!IsDevice && ImageFileLock.IsOpenElsewhere(_handle, Path))
            throw InUse(Path);
    }

    /// <summary>A device is only sampled: at both ends, where signatures are, and at even distances between.</summary>
    private bool HoldsData()
    {
        if (!IsDevice)
            return LibC.lseek(_handle, 0, LibC.SeekData) >= 0 || Marshal.GetLastPInvokeError() != Errno.NoSuchAddress;

        var (buffer, last) = (new byte[SampleBytes], Math.Max(0, Length - SampleBytes));
        return Enumerable
            .Range(0, Samples + 1)
            .Select(sample => RandomAccess.Read(_handle, buffer, last * sample / Samples))
            .Any(count => buffer.AsSpan(0, count).ContainsAnyExcept((byte)0));
    }

    private static HoldfastException InUse(string path) =>
        new(
            ErrorKind.Conflict,
            "mirror.target-in-use",
            $"{path} is mounted or in use.",
            "Release it, or choose another target."
        );

    private static HoldfastException Unusable(string path, string cause) =>
        new(
            ErrorKind.Invalid,
            "mirror.target-unusable",
            $"{path} cannot be used: {cause.TrimEnd('.')}.",
            "Check the path."
        );
}
