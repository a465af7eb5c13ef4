using System.Runtime.InteropServices;

namespace Holdfast.Linux.Native;

// File system notifications, and the timer that limits how long a permission event can wait.
public static unsafe partial class LibC
{
    [LibraryImport("libc", SetLastError = true)]
    internal static partial int fanotify_init(uint flags, uint eventFlags);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int fanotify_mark(int group, uint flags, ulong mask, int directory, byte* path);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int inotify_init1(int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial int inotify_add_watch(int group, string path, uint mask);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int inotify_rm_watch(int group, int watch);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    internal static partial int ioctl_count(int fd, nuint request, out int count);

    [LibraryImport("libc", EntryPoint = "getrlimit", SetLastError = true)]
    internal static partial int getrlimit_pair(int resource, ulong* softAndHard);

    // By system call number, because glibc before 2.34 keeps the wrappers in librt.
    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    internal static partial nint timer_create(nint number, nint clock, int* signalEvent, int* timer);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    internal static partial nint timer_settime(nint number, nint timer, nint flags, long* value, long* old);
}
