using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Qemu;

/// <summary>Tells whether a qemu has a disk open for writing. On a shared volume, that includes other nodes.</summary>
public static class QemuImageLock
{
    // qemu locks byte 100 + N for each permission N that it holds, and permission 1 is writing.
    private const long WriteByte = 101;
    private const int GetOpenFileLock = 36;
    private const short ReadLock = 0;
    private const short WriteLock = 1;

    /// <summary>Returns false if the file cannot be opened.</summary>
    public static bool IsHeld(string path)
    {
        var descriptor = LibC.open(path, LibC.ReadOnly | LibC.NonBlocking | LibC.CloseOnExec);
        if (descriptor < 0)
            return false;
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        return IsHeld(descriptor);
    }

    public static unsafe bool IsHeld(int descriptor)
    {
        var range = new LockRange(WriteLock, Whence: 0, WriteByte, Length: 1, Process: 0);

        // Another program's lock, such as one on the whole file, also covers the byte. qemu's ends at its permissions.
        return LibC.fcntl_lock(descriptor, GetOpenFileLock, &range) == 0
            && range is { Type: ReadLock, Start: WriteByte or WriteByte - 1, Length: > 0 and <= 8 };
    }

    /// <summary><c>struct flock</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct LockRange(short Type, short Whence, long Start, long Length, int Process);
}
