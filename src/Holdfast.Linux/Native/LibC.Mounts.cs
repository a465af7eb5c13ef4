using System.Runtime.InteropServices;

#pragma warning disable CA1401, CA1707 // Public bindings, named as in their manual pages.

namespace Holdfast.Linux.Native;

public static unsafe partial class LibC
{
    internal const ulong MS_RDONLY = 1;
    internal const ulong MS_NOSUID = 2;
    internal const ulong MS_NODEV = 4;
    internal const ulong MS_NOEXEC = 8;
    internal const ulong MS_REMOUNT = 32;
    internal const int MNT_FORCE = 1;
    internal const int MNT_DETACH = 2;
    internal const int UMOUNT_NOFOLLOW = 8;

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial int mount(string source, string target, string? type, ulong flags, string? options);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial int umount2(string target, int flags);

    // The mount API of Linux 5.2. The first argument is the number of the system call.
    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial nint fsopen(nint number, string type, nint flags);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial nint open_tree(nint number, nint directory, string path, nint flags);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial nint fsconfig(
        nint number,
        nint context,
        nint command,
        string? key,
        string? value,
        nint aux
    );

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    internal static partial nint fsmount(nint number, nint context, nint flags, nint attributes);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = Utf8)]
    internal static partial nint move_mount(
        nint number,
        nint from,
        string fromPath,
        nint to,
        string toPath,
        nint flags
    );

    [LibraryImport("libc", SetLastError = true)]
    internal static partial nint read(int fd, byte* buffer, nuint count);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial nint writev(int fd, IoVector* vectors, int count);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int socketpair(int family, int type, int protocol, int* pair);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial nint recvmsg(int fd, MessageHeader* message, int flags);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial nint sendmsg(int fd, MessageHeader* message, int flags);

    [StructLayout(LayoutKind.Sequential)]
    internal struct IoVector(void* start, int length)
    {
        public void* Start = start;
        public nint Length = length;
    }

    [StructLayout(LayoutKind.Sequential)]
    internal struct MessageHeader
    {
        public void* Name;
        public int NameLength;
        public IoVector* Vectors;
        public nint VectorCount;
        public void* Control;
        public nint ControlLength;
        public int Flags;
    }
}
