using System.Runtime.InteropServices;

namespace Holdfast.Linux.Native;

// What a file system needs to pass requests on to another one.
public static unsafe partial class LibC
{
    [LibraryImport("libc", SetLastError = true)]
    public static partial int fdatasync(int fd);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint preadv2(int fd, BufferVector* buffers, int count, long offset, int flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fstatfs(int fd, long* result);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int renameat2(int fromDirectory, byte* from, int toDirectory, byte* to, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint getxattr(byte* path, byte* name, byte* value, nuint count);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint listxattr(byte* path, byte* list, nuint count);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int name_to_handle_at(int directory, byte* path, byte* handle, int* mount, int flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int open_by_handle_at(int mount, byte* handle, int flags);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int setresuid(uint real, uint effective, uint saved);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int setresgid(uint real, uint effective, uint saved);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int setgroups(nuint count, uint* groups);

    [LibraryImport("libc")]
    internal static partial uint setfsuid(uint user);

    [LibraryImport("libc")]
    internal static partial uint setfsgid(uint group);

    [LibraryImport("libc")]
    internal static partial uint umask(uint mask);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int unshare(int flags);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int capget(uint* header, uint* sets);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int capset(uint* header, uint* sets);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int setsid();

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int dup2(int from, int to);
}
