using System.Runtime.InteropServices;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Devices;

/// <summary>Keeps a server, a mirror, an export and an image restore from writing the same image.</summary>
internal static class ImageFileLock
{
    private const int SectorBytes = 512;

    /// <summary>Opens an image for writing, unless another server has it or it is a mounted device.</summary>
    public static (SafeFileHandle File, long Length) Open(string path)
    {
        // The type is checked first, because opening some character devices has side effects.
        if (LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var status) != 0)
            throw LastError(path);
        if (!status.IsRegularFile && !status.IsBlockDevice)
            throw Unusable(path, "It is neither a regular file nor a block device");

        var descriptor = LibC.open(
            path,
            LibC.ReadWrite | LibC.CloseOnExec | (status.IsBlockDevice ? LibC.Exclusive : 0)
        );
        if (descriptor < 0)
            throw LastError(path);
        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        try
        {
            if (!AdvisoryLock.TryAcquire(file, path))
                throw InUse(path);
            if (LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var locked) != 0)
                throw LastError(path);
            if (locked.Inode != status.Inode) // An export replaced it, so writes would go to the unlinked file.
                throw InUse(path);
            var length = LibC.lseek(file, 0, LibC.SeekEnd);
            if (length <= 0 || length % SectorBytes != 0)
                throw Unusable(path, $"Its size, {length} bytes, is not a positive multiple of {SectorBytes}");
            return (file, length);
        }
        catch (IOException error)
        {
            file.Dispose();
            throw Unusable(path, error.Message);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Locks a file that is about to be replaced. Writes to it would be lost after that.</summary>
    /// <exception cref="HoldfastException"><c>image.in-use</c>.</exception>
    public static SafeFileHandle OpenToReplace(string path)
    {
        // NFS grants an exclusive lock only to a writer, but a read-only file can be replaced too.
        const int Flags = LibC.CloseOnExec | LibC.NonBlocking | LibC.NoFollow;
        var descriptor = LibC.open(path, Flags | LibC.ReadWrite);
        if (descriptor < 0)
            descriptor = LibC.open(path, Flags | LibC.ReadOnly);
        if (descriptor < 0)
            throw new IOException($"{path} cannot be checked for use: {Marshal.GetLastPInvokeErrorMessage()}");
        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        if (TryLockIfSupported(file, path, shared: false) && !IsOpenElsewhere(file, path))
            return file;
        file.Dispose();
        throw InUse(path);
    }

    /// <summary>Excludes the other writers of a file that QEMU writes. A backup can still read it.</summary>
    /// <remarks>On NFS and SMB a flock is a byte-range lock. It would block QEMU, whose own locks do the job.</remarks>
    public static bool TryLockForQemu(SafeFileHandle file, string path) =>
        IsOnNetwork(path) || TryLockIfSupported(file, path, shared: true);

    /// <summary>The kernel grants a write lease only on a file that no other program or loop device has open.</summary>
    public static bool IsOpenElsewhere(SafeFileHandle file, string path)
    {
        const int SetSignal = 10,
            SetLease = 1024,
            WriteLease = 1,
            NoLease = 2,
            IgnoredSignal = 23; // SIGURG
        var descriptor = (int)file.DangerousGetHandle();
        _ = LibC.fcntl(descriptor, SetSignal, IgnoredSignal); // By default, a broken lease would kill this process.

        // NFS and SMB also refuse a lease when the server has not delegated the file.
        if (IsRefused(LibC.fcntl(descriptor, SetLease, WriteLease)))
            return !IsOnNetwork(path);
        _ = LibC.fcntl(descriptor, SetLease, NoLease);
        return false;
    }

    private static bool IsRefused(int result) => result != 0 && Marshal.GetLastPInvokeError() == Errno.WouldBlock;

    private static bool TryLockIfSupported(SafeFileHandle file, string path, bool shared)
    {
        try
        {
            return AdvisoryLock.TryAcquire(file, path, shared);
        }
        catch (IOException)
        {
            return true; // Open refuses a file that cannot be locked, so no server has it.
        }
    }

    private static bool IsOnNetwork(string path) => new DriveInfo(path).DriveType == DriveType.Network;

    private static HoldfastException LastError(string path) =>
        Marshal.GetLastPInvokeError() is Errno.WouldBlock or Errno.Busy
            ? InUse(path)
            : Unusable(path, Marshal.GetLastPInvokeErrorMessage());

    private static HoldfastException InUse(string path) =>
        new(
            ErrorKind.Conflict,
            "image.in-use",
            $"The image {path} is in use.",
            "Unmount it or stop the program that uses it. A target can serve it only once."
        );

    private static HoldfastException Unusable(string path, string cause) =>
        new(
            ErrorKind.Invalid,
            "image.unusable",
            $"The image {path} cannot be used: {cause}.",
            "Name a writable raw image or block device. To create an image, run: truncate --size 10G FILE"
        );
}
