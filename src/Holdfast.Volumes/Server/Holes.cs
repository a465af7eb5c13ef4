using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Server;

/// <summary>
/// Finds data and holes in units of 4 KiB, also on a file system with smaller blocks. qemu reads a volume in that
/// unit, and aborts if a hole begins or ends within one.
/// </summary>
internal static class Holes
{
    private const long Unit = 4096;

    public static long Seek(BackingHandle file, long offset, int whence)
    {
        var status = file.Stat();
        var size = (long)status.Size;
        if (status.BlockSize >= Unit || offset < 0 || offset >= size || whence is not (LibC.SeekData or LibC.SeekHole))
            return Check(LibC.lseek(file.Number, offset, whence));
        if (whence == LibC.SeekData)
            return Math.Max(offset, Floor(Check(LibC.lseek(file.Number, Floor(offset), LibC.SeekData))));

        // A unit with any data is data. An error other than "no more data" must not pass for a hole.
        while (offset < size)
        {
            var data = LibC.lseek(file.Number, Floor(offset), LibC.SeekData);
            if ((data < 0 && Marshal.GetLastPInvokeError() == Errno.NoSuchAddress) || Floor(Check(data)) > offset)
                return offset;
            offset = Floor(Check(LibC.lseek(file.Number, data, LibC.SeekHole)) + Unit - 1);
        }

        return size;
    }

    private static long Floor(long offset) => offset - (offset % Unit);
}
