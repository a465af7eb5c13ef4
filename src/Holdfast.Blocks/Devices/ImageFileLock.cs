using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Devices;

/// <summary>Opens an image for writing, unless another server has it or it is a mounted device.</summary>
internal static class ImageFileLock
{
    private const int LockExclusiveWithoutWaiting = 2 | 4;
    private const int SeekEnd = 2;
    private const int SectorBytes = 512;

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
            if (LibC.flock(descriptor, LockExclusiveWithoutWaiting) != 0)
                throw LastError(path);
            var length = LibC.lseek(file, 0, SeekEnd);
            if (length <= 0 || length % SectorBytes != 0)
                throw Unusable(path, $"Its size, {length} bytes, is not a positive multiple of {SectorBytes}");
            return (file, length);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private static HoldfastException LastError(string path) =>
        Marshal.GetLastPInvokeError() is Errno.WouldBlock or Errno.Busy
            ? new(
                ErrorKind.Conflict,
                "image.in-use",
                $"The image {path} is in use.",
                "Unmount it or stop the program that uses it, and list it only once."
            )
            : Unusable(path, Marshal.GetLastPInvokeErrorMessage());

    private static HoldfastException Unusable(string path, string cause) =>
        new(
            ErrorKind.Invalid,
            "image.unusable",
            $"The image {path} cannot be used: {cause}.",
            "Name a writable raw image or block device. To create an image, run: truncate --size 10G FILE"
        );
}
