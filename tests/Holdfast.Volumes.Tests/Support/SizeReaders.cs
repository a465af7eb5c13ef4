using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>The calls for which the kernel uses its own size of a file. Each finds the end without a stat.</summary>
internal static unsafe partial class SizeReaders
{
    private const int Chunk = 64 << 10;

    public static string[] Calls { get; } = ["copy_file_range", "sendfile", "splice", "aio", "FIONREAD", "lseek"];

    /// <param name="scratch">A path on the same mount, which is free afterwards.</param>
    public static long FindEnd(string call, PosixFile file, string scratch) =>
        call switch
        {
            "copy_file_range" => Copy(file.Handle.Number, scratch),
            "sendfile" => file.Send(8 << 20).Length,
            "splice" => Splice(file.Handle.Number),
            "aio" => ReadAsynchronously(file.Handle.Number),
            "FIONREAD" => Available(file.Handle.Number),
            _ => Check(LibC.lseek(file.Handle.Number, 0, 2)),
        };

    private static long ReadToEnd(Func<long, long> readAt)
    {
        var offset = 0L;
        while (Check(readAt(offset)) is > 0 and var count)
            offset += count;
        return offset;
    }

    private static long Copy(int file, string scratch)
    {
        using var copy = new PosixFile(scratch);
        File.Delete(scratch);
        return ReadToEnd(offset => copy_file_range(file, &offset, copy.Handle.Number, null, 1 << 20, 0));
    }

    private static long Splice(int file) =>
        ReadToEnd(offset =>
        {
            var ends = stackalloc int[2];
            Check(pipe2(ends, LibC.CloseOnExec));
            using var reading = new BackingHandle(ends[0]);
            using var writing = new BackingHandle(ends[1]);
            return Check(splice(file, &offset, writing.Number, null, Chunk, 0));
        });

    private static long Available(int file)
    {
        const int BytesToRead = 0x541B;
        int count;
        Check(ioctl(file, BytesToRead, &count));
        return count + Check(LibC.lseek(file, 0, 1));
    }

    private static long ReadAsynchronously(int file)
    {
        const int GetFlags = 3;
        const int SetFlags = 4;
        const int Direct = 0x4000;
        const int Setup = 206;
        const int Destroy = 207;
        const int GetEvents = 208;
        const int Submit = 209;
        const int Length = 8 << 20;
        var (context, flags) = (0L, LibC.fcntl(file, GetFlags, 0));
        Check(syscall(Setup, 1, (long)&context, 0, 0, 0));
        var buffer = NativeMemory.AlignedAlloc(Length, 4096);
        try
        {
            Check(LibC.fcntl(file, SetFlags, flags | Direct));
            var request = stackalloc long[] { 0, 0, (long)file << 32, (long)buffer, Length, 0, 0, 0 }; // struct iocb
            var result = stackalloc long[4]; // struct io_event
            Check(syscall(Submit, context, 1, (long)&request, 0, 0));
            while (syscall(GetEvents, context, 1, 1, (long)result, 0) < 0)
                Assert.Equal(Errno.Interrupted, Marshal.GetLastPInvokeError());
            return result[2];
        }
        finally
        {
            Check(syscall(Destroy, context, 0, 0, 0, 0));
            Check(LibC.fcntl(file, SetFlags, flags));
            NativeMemory.AlignedFree(buffer);
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial long copy_file_range(int from, long* offset, int to, long* toOffset, long count, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long splice(int from, long* offset, int to, long* toOffset, long count, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int pipe2(int* ends, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(int file, long request, int* result);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long syscall(long number, long first, long second, long third, long fourth, long fifth);
}
