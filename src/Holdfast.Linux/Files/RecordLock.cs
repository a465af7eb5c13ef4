using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Files;

/// <summary>Detects other processes' record locks (fcntl(2)) without taking one.</summary>
public static class RecordLock
{
    internal const short ReadLock = 0;

    private const int GetOpenFileLock = 36; // F_OFD_GETLK
    private const short WriteLock = 1;
    private const short Unlocked = 2;

    /// <summary>Whether any part of the file is locked, in any namespace or on any client of a network file system.</summary>
    public static bool IsHeld(int descriptor) => Find(descriptor, start: 0, length: 0) is not null;

    /// <summary>Returns one lock that overlaps a range, or null. A length of 0 means up to the end of the file.</summary>
    internal static unsafe LockRange? Find(int descriptor, long start, long length)
    {
        var range = new LockRange(WriteLock, Whence: 0, start, length, Process: 0);
        return LibC.fcntl_lock(descriptor, GetOpenFileLock, &range) == 0 && range.Type != Unlocked ? range : null;
    }

    /// <summary><c>struct flock</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal readonly record struct LockRange(short Type, short Whence, long Start, long Length, int Process);
}
