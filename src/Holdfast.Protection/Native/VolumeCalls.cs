using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Native;

/// <summary>System calls on volumes, with failures as product errors.</summary>
internal static unsafe class VolumeCalls
{
    /// <summary>The magic number of the file system that a path is on.</summary>
    public static uint FileSystemOf(string path)
    {
        var result = stackalloc long[16]; // struct statfs has 120 bytes and begins with its type.
        return LibC.statfs(path, result) == 0 ? (uint)result[0] : throw Failed($"Cannot access '{path}'");
    }

    public static LibC.Statx Stat(string path) =>
        LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var result) == 0
            ? result
            : throw Failed($"Cannot access '{path}'");

    public static LibC.Statx Stat(SafeFileHandle file, string path) =>
        LibC.statx(file, "", LibC.AtEmptyPath, LibC.BasicStats, out var result) == 0
            ? result
            : throw Failed($"Cannot access '{path}'");

    /// <summary>The error for the last call that failed.</summary>
    public static HoldfastException Failed(string what, string code = "volume.failed", string? hint = null)
    {
        var errno = Marshal.GetLastPInvokeError();
        var kind = errno switch
        {
            Errno.NoSuchFile or Errno.NoSuchAddress => ErrorKind.NotFound,
            Errno.NotPermitted or Errno.AccessDenied or Errno.ReadOnlyFileSystem => ErrorKind.Forbidden,
            Errno.Busy => ErrorKind.Conflict,
            _ => ErrorKind.Unavailable,
        };
        return new(
            kind,
            code,
            $"{what}: {Marshal.GetPInvokeErrorMessage(errno)} (errno {errno}).",
            hint,
            details: new(Errno: errno)
        );
    }
}
