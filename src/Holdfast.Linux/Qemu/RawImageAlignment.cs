using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Qemu;

/// <summary>With direct I/O, qemu writes a raw image only if its size is a multiple of the file's alignment.</summary>
public static class RawImageAlignment
{
    /// <summary>A size that is a multiple of this works on any storage.</summary>
    public const int Largest = 4096;

    private const int Sector = 512;
    private const int Direct = 0x4000;

    public static long Pad(long length) => (length + Largest - 1) / Largest * Largest;

    /// <summary>Whether qemu can write an image of this length at this path. It rounds up to whole sectors.</summary>
    public static bool Fits(string path, long length) =>
        (length + Sector - 1) / Sector * Sector % Largest == 0 || HasSectorAlignment(path);

    // This is qemu's probe. Where even one byte can be read, as on FUSE, it assumes the largest alignment.
    private static unsafe bool HasSectorAlignment(string path)
    {
        var descriptor = LibC.open(path, LibC.ReadOnly | Direct | LibC.CloseOnExec);
        if (descriptor < 0)
            return false;
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        var buffer = (byte*)NativeMemory.AlignedAlloc(Largest, Largest);
        try
        {
            return LibC.pread(descriptor, buffer, 1, 0) < 0 && LibC.pread(descriptor, buffer, Sector, 0) >= 0;
        }
        finally
        {
            NativeMemory.AlignedFree(buffer);
        }
    }
}
