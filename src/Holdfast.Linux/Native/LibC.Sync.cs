using System.Runtime.InteropServices;

namespace Holdfast.Linux.Native;

public static unsafe partial class LibC
{
    [LibraryImport("libc", SetLastError = true)]
    public static partial int faccessat(int directory, byte* path, int mode, int flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint copy_file_range(int from, long* fromAt, int to, long* toAt, nuint count, uint flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int fcntl_lock(int file, int command, void* range);
}
