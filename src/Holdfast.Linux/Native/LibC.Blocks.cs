using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

#pragma warning disable CA1401, CA1707, CA1708 // Public bindings, named as in their manual pages.

namespace Holdfast.Linux.Native;

public static unsafe partial class LibC
{
    public const int SeekEnd = 2;

    public const int DropCachedPages = 4; // POSIX_FADV_DONTNEED

    /// <summary>RWF_NOWAIT: a read returns only what is in the page cache.</summary>
    public const int ReadWithoutWaiting = 8;

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint preadv2(SafeFileHandle file, BufferVector* buffers, int count, long offset, int flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fdatasync(SafeFileHandle file);

    /// <summary>Returns an errno, or 0.</summary>
    [LibraryImport("libc")]
    public static partial int posix_fadvise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int eventfd(uint initial, int flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int eventfd_read(int fd, out ulong value);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int eventfd_write(int fd, ulong value);

    /// <summary><c>struct iovec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct BufferVector
    {
        public byte* Start;
        public nuint Length;
    }
}
