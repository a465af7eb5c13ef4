using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Sync.Endpoints;

internal static class FileSync
{
    /// <summary>For more files than this, one syncfs is faster than an fsync each.</summary>
    public const int MaxSingleFlushes = 16;

    public static void Flush(Descriptor file)
    {
        // Some network file systems cannot sync a directory, whose changes are synchronous there.
        if (
            LibC.fsync(file.Number) != 0
            && Marshal.GetLastPInvokeError() is not (Errno.InvalidArgument or Errno.NotSupported)
        )
            throw LinuxError.Last("fsync");
    }

    public static void FlushFileSystem(Descriptor file)
    {
        if (LibC.syncfs(file.Number) != 0)
            throw LinuxError.Last("syncfs");
    }
}
