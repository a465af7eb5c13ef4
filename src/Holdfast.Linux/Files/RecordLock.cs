using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Files;

/// <summary>Detects other processes' record locks (fcntl(2)), and takes locks beside them.</summary>
public static class RecordLock
{
    internal const short ReadLock = 0;

    private const int GetOpenFileLock = 36; // F_OFD_GETLK
    private const int SetOpenFileLock = 37; // F_OFD_SETLK
    private const short WriteLock = 1;
    private const short Unlocked = 2;

    /// <summary>Whether any part of the file is locked, in any namespace or on any client of a network file system.</summary>
    public static bool IsHeld(int descriptor) => Find(descriptor, start: 0, length: 0) is not null;

    public static bool IsHeld(int descriptor, long start, long length) => Find(descriptor, start, length) is not null;

    /// <summary>Takes a read lock, unless a writer has the range. Closing another descriptor keeps it.</summary>
    /// <exception cref="IOException">The file cannot be locked at all.</exception>
    public static bool TryShare(int descriptor, long start, long length) =>
        TrySet(descriptor, new(ReadLock, Whence: 0, start, length, Process: 0));

    /// <summary>Takes a write lock on the whole file, unless any part is locked. It must be open for writing.</summary>
    /// <exception cref="IOException">The file cannot be locked at all.</exception>
    public static bool TryExclude(int descriptor) =>
        TrySet(descriptor, new(WriteLock, Whence: 0, Start: 0, Length: 0, Process: 0));

    public static unsafe void Release(int descriptor, long start, long length)
    {
        var range = new LockRange(Unlocked, Whence: 0, start, length, Process: 0);
        _ = LibC.fcntl_lock(descriptor, SetOpenFileLock, &range); // Closing the descriptor releases it too.
    }

    /// <summary>Returns one lock that overlaps a range, or null. A length of 0 means up to the end of the file.</summary>
    internal static unsafe LockRange? Find(int descriptor, long start, long length)
    {
        var range = new LockRange(WriteLock, Whence: 0, start, length, Process: 0);
        return LibC.fcntl_lock(descriptor, GetOpenFileLock, &range) == 0 && range.Type != Unlocked ? range : null;
    }

    private static unsafe bool TrySet(int descriptor, LockRange range)
    {
        if (LibC.fcntl_lock(descriptor, SetOpenFileLock, &range) == 0)
            return true;
        return Marshal.GetLastPInvokeError() is Errno.WouldBlock or Errno.AccessDenied
            ? false
            : throw new IOException($"fcntl: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary><c>struct flock</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal readonly record struct LockRange(short Type, short Whence, long Start, long Length, int Process);
}
