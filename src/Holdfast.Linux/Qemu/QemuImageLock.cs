using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Qemu;

/// <summary>Tells whether a qemu has a disk open for writing. On a shared volume, that includes other nodes.</summary>
public static class QemuImageLock
{
    // qemu locks byte 100 + N for each permission N that it holds, and permission 1 is writing.
    private const long WriteByte = 101;

    /// <summary>Returns false if the file cannot be opened.</summary>
    public static bool IsHeld(string path)
    {
        var descriptor = LibC.open(path, LibC.ReadOnly | LibC.NonBlocking | LibC.CloseOnExec);
        if (descriptor < 0)
            return false;
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        return IsHeld(descriptor);
    }

    // Another program's lock, such as one on the whole file, also covers the byte. qemu's ends at its permissions.
    public static bool IsHeld(int descriptor) =>
        RecordLock.Find(descriptor, WriteByte, length: 1)
            is { Type: RecordLock.ReadLock, Start: WriteByte or WriteByte - 1, Length: > 0 and <= 8 };
}
