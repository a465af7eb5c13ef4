using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

#pragma warning disable CA1401, CA1707 // Public bindings, named as in their manual pages.

namespace Holdfast.Linux.Native;

public static unsafe partial class LibC
{
    private const StringMarshalling Utf8 = StringMarshalling.Utf8;

    // Files by name or by handle.
    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int open(string path, int flags, uint mode = 0);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int statx(int directory, string path, int flags, uint mask, out Statx result);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int statx(SafeFileHandle file, string path, int flags, uint mask, out Statx result);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int statfs(string path, long* result);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial nint realpath(string path, byte* resolved);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int chown(string path, uint user, uint group);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fchown(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int link(string from, string to);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int quotactl(uint command, string device, int id, out uint format);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int unlink(string path);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int renameat2(int fromDirectory, string from, int toDirectory, string to, uint flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int mkfifo(string path, uint mode);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = Utf8)]
    public static partial int mknod(string path, uint mode, ulong device);

    [LibraryImport("libc", SetLastError = true)]
    public static partial long lseek(SafeFileHandle file, long offset, int whence);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int sync_file_range(SafeFileHandle file, long offset, long count, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int ioctl(SafeFileHandle file, nuint request, void* argument);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int ioctl(SafeFileHandle file, nuint request, nint argument);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fallocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fsync(int fd);

    [LibraryImport("libc", SetLastError = true)]
    internal static partial int flock(SafeHandle file, int operation);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fcntl(int fd, int command, int argument);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint write(int fd, byte* buffer, nuint count);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int poll(PollEntry* entries, nuint count, int milliseconds);

    // Sockets.
    [LibraryImport("libc", SetLastError = true)]
    public static partial int socket(int family, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int bind(int fd, void* address, int length);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint sendto(int fd, byte* buffer, nuint count, int flags, void* address, int addressLength);

    [LibraryImport("libc", SetLastError = true)]
    public static partial nint recvfrom(
        int fd,
        byte* buffer,
        nuint count,
        int flags,
        void* address,
        int* addressLength
    );

    [LibraryImport("libc", StringMarshalling = Utf8)]
    public static partial uint if_nametoindex(string name);

    // Processes, memory and the machine.
    [LibraryImport("libc", SetLastError = true)]
    public static partial int kill(int pid, int signal);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int clock_gettime(int clock, out Timespec time);

    [LibraryImport("libc")]
    public static partial uint getuid();

    [LibraryImport("libc")]
    public static partial uint getgid();

    [LibraryImport("libc")]
    public static partial uint geteuid();

    [LibraryImport("libc")]
    public static partial uint getegid();

    [LibraryImport("libc")]
    public static partial int madvise(void* address, nuint length, int advice);

    [LibraryImport("libc")]
    public static partial int gethostname(byte* name, nuint length);

    // The keyring, for which libc has no wrappers: the first argument is the number of the system call.
    [LibraryImport("libc", EntryPoint = "syscall")]
    public static partial nint keyctl(nint number, nint operation, nint a, nint b, nint c, nint d);

    [LibraryImport("libc", EntryPoint = "syscall", StringMarshalling = Utf8)]
    public static partial nint keyctl_search(
        nint number,
        nint operation,
        nint ring,
        string type,
        string name,
        nint into
    );

    [LibraryImport("libc", EntryPoint = "syscall", StringMarshalling = Utf8)]
    public static partial nint add_key(nint number, string type, string name, byte* secret, nuint length, nint ring);

    // The name service, for Account.
    [LibraryImport("libc", StringMarshalling = Utf8)]
    internal static partial int getpwnam_r(string name, NssEntry* entry, byte* buffer, nuint count, NssEntry** result);

    [LibraryImport("libc")]
    internal static partial int getpwuid_r(uint user, NssEntry* entry, byte* buffer, nuint count, NssEntry** result);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int getgrnam_r(string name, NssEntry* entry, byte* buffer, nuint count, NssEntry** result);

    [LibraryImport("libc")]
    internal static partial int getgrgid_r(uint group, NssEntry* entry, byte* buffer, nuint count, NssEntry** result);

    [LibraryImport("libc", StringMarshalling = Utf8)]
    internal static partial int getgrouplist(string name, uint primary, Span<uint> groups, ref int count);

    /// <summary>The head of <c>struct passwd</c>. Of <c>struct group</c>, only the name is valid.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 128)]
    internal struct NssEntry
    {
        public nint Name;
        public nint Password;
        public uint UserId;
        public uint GroupId;
    }

    [StructLayout(LayoutKind.Sequential)]
    public struct PollEntry
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }

    [StructLayout(LayoutKind.Sequential)]
    public struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
