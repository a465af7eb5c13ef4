using System.Runtime.InteropServices;

namespace Holdfast.Linux.Files;

/// <summary>Detects other processes' record locks (fcntl(2)) without taking one.</summary>
public static partial class RecordLock
{
    private const int GetLock = 36; // F_OFD_GETLK
    private const short WriteLock = 1;
    private const short Unlocked = 2;

    /// <summary>Whether any part of the file is locked, in any namespace or on any client of a network file system.</summary>
    public static bool IsHeld(int descriptor)
    {
        var query = new Flock { Type = WriteLock };
        return fcntl(descriptor, GetLock, ref query) == 0 && query.Type != Unlocked;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int fd, int command, ref Flock query);

    // The rest of struct flock stays zero, which means the whole file.
    [StructLayout(LayoutKind.Sequential, Size = 32)]
    private struct Flock
    {
        public short Type;
    }
}
