using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Files;

/// <summary>Detects writers through the kernel's file leases (fcntl(2)).</summary>
public static class FileLease
{
    private const int SetSignal = 10; // F_SETSIG
    private const int SetLease = 1024; // F_SETLEASE
    private const int ReadLease = 0;
    private const int NoLease = 2;
    private const int IgnoredSignal = 23; // SIGURG

    /// <summary>Whether any process has the file open or mapped for writing, so that a read lease is refused.</summary>
    /// <param name="descriptor">A read-only descriptor of a file on a local file system.</param>
    public static bool HasWriters(int descriptor)
    {
        _ = LibC.fcntl(descriptor, SetSignal, IgnoredSignal); // A broken lease would send SIGIO, which is fatal.
        if (LibC.fcntl(descriptor, SetLease, ReadLease) != 0)
            return Marshal.GetLastPInvokeError() == Errno.WouldBlock;
        _ = LibC.fcntl(descriptor, SetLease, NoLease);
        return false;
    }
}
