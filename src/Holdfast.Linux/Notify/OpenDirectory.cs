using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>The <c>d_type</c> of a directory entry.</summary>
public enum EntryType
{
    Unknown = 0,
    Directory = 4,
    File = 8,
}

public delegate void NameReceiver(ReadOnlySpan<byte> name);

/// <summary>A directory that is open for the moment in which it is watched and listed.</summary>
public sealed unsafe class OpenDirectory : IDisposable
{
    private const int SymbolicLink = 40; // ELOOP
    private const int Flags = LibC.ReadOnly | LibC.Directory | LibC.CloseOnExec;

    // The statfs magic numbers of NFS, SMB, CIFS, SMB2, FUSE, 9P, Ceph, AFS (two), Coda, GFS2, OCFS2, Lustre, GPFS and
    // VirtualBox's shared folders.
    private static readonly uint[] SharedFileSystems =
    [
        0x6969,
        0x517B,
        0xFF534D42,
        0xFE534D42,
        0x65735546,
        0x01021997,
        0x00C36400,
        0x5346414F,
        0x6B414653,
        0x73757245,
        0x01161970,
        0x7461636F,
        0x0BD00BD0,
        0x47504653,
        0x786F4256,
    ];

    private OpenDirectory(int descriptor)
    {
        Descriptor = descriptor;
        _ = LibC.statx(descriptor, "", LibC.AtEmptyPath, LibC.BasicStats | LibC.MountStat, out var status);
        (Device, Inode) = (DeviceOf(status), status.Inode);
        Mount = (status.Mask & LibC.MountStat) != 0 ? status.Mount : Device;
    }

    public int Descriptor { get; private set; }

    public ulong Device { get; }

    public ulong Inode { get; }

    public ulong Mount { get; }

    /// <summary>Gets whether files can change without this kernel's knowledge.</summary>
    public bool IsOnSharedFileSystem => SharedFileSystems.Contains((uint)FileSystemField(0));

    internal long FileSystemId => FileSystemField(7);

    /// <summary>Opens a directory, following symbolic links. Returns null if that fails.</summary>
    public static OpenDirectory? Open(string path) => LibC.open(path, Flags) is >= 0 and var fd ? new(fd) : null;

    /// <summary>Opens a directory below this one, never through a symbolic link. No bytes name this one.</summary>
    /// <param name="isMissing">Whether null was returned because there is no such directory.</param>
    public OpenDirectory? OpenBeneath(ReadOnlySpan<byte> path, out bool isMissing)
    {
        var fd = OpenBeneath(path, Flags);
        isMissing = fd < 0 && Marshal.GetLastPInvokeError() is Errno.NoSuchFile or Errno.NotAFolder or SymbolicLink;
        return fd < 0 ? null : new(fd);
    }

    /// <summary>Opens a file for reading and closes it again, which shows it to an <see cref="OpenGate"/>.</summary>
    public void Touch(ReadOnlySpan<byte> path)
    {
        if (OpenBeneath(path, LibC.ReadOnly | LibC.NonBlocking | LibC.CloseOnExec) is >= 0 and var fd)
            _ = LibC.close(fd);
    }

    /// <summary>Passes on the entries of a type, including <c>.</c> and <c>..</c>. Returns false on an error.</summary>
    public bool List(EntryType type, NameReceiver receiver)
    {
        const int Size = 16 << 10;
        var buffer = stackalloc byte[Size];
        nint length;
        while ((length = LibC.getdents64(Descriptor, buffer, Size)) > 0)
        {
            // struct linux_dirent64: inode, offset, length, type, name.
            for (var entry = buffer; entry < buffer + length; entry += *(ushort*)(entry + 16))
            {
                var found = (EntryType)entry[18];
                if ((found == EntryType.Unknown ? TypeOf(entry + 19) : found) == type)
                    receiver(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + 19));
            }
        }

        return length == 0 || Marshal.GetLastPInvokeError() == Errno.NoSuchFile;
    }

    public void Dispose()
    {
        if (Descriptor >= 0)
            _ = LibC.close(Descriptor);
        Descriptor = -1;
    }

    internal static ulong DeviceOf(in LibC.Statx status) => ((ulong)status.DeviceMajor << 32) | status.DeviceMinor;

    private int OpenBeneath(ReadOnlySpan<byte> path, int flags)
    {
        var how = new LibC.OpenHow
        {
            Flags = (ulong)flags,
            Resolve = LibC.OpenHow.Beneath | LibC.OpenHow.NoSymbolicLinks,
        };
        byte[] terminated = path.IsEmpty ? [(byte)'.', 0] : [.. path, 0];
        fixed (byte* name = terminated)
            return (int)LibC.syscall(LibC.OpenHow.SystemCall, Descriptor, name, &how, (nuint)sizeof(LibC.OpenHow));
    }

    private EntryType TypeOf(byte* name)
    {
        LibC.Statx status;
        var found = LibC.statx(Descriptor, name, LibC.AtNoFollow, LibC.BasicStats, &status) == 0;
        return found ? (EntryType)(status.Mode >> 12) : EntryType.Unknown;
    }

    private long FileSystemField(int index)
    {
        var fields = stackalloc long[16]; // struct statfs
        return LibC.fstatfs(Descriptor, fields) == 0 ? fields[index] : 0;
    }
}
