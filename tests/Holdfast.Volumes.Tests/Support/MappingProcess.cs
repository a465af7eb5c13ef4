using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Processes;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>A second process that maps the open files of the tests' process. It exits with that one.</summary>
/// <remarks>
/// The tests' process must not map a volume's file, because the server runs in it. When a recall makes the kernel
/// repeat a page fault, the address space stays locked while the fault waits for the server. If the server then needs
/// memory or a thread, each waits for the other.
/// </remarks>
internal static unsafe partial class MappingProcess
{
    public const string Command = "map";

    private const long PidfdOpen = 434;
    private const long PidfdGetfd = 438;
    private const int Readable = 1;
    private const int Shared = 1;
    private const int Private = 2;

    private static readonly Lazy<ChildProcess> Child = new(() => LabNode.StartProgram(Command));

    /// <summary>Copies the start of a file through a new mapping, which is shared if the kernel allows that.</summary>
    public static void Copy(BackingHandle file, BackingHandle target, int length)
    {
        lock (Child)
        {
            Child.Value.StandardInput.WriteLine($"{Environment.ProcessId} {file.Number} {target.Number} {length}");
            Child.Value.StandardInput.Flush();
            if (Number(Child.Value.StandardOutput.ReadLine()!) is not 0 and var error)
                throw new FuseException(error);
        }
    }

    /// <summary>Answers each request on standard input with an errno, or 0.</summary>
    public static void Serve()
    {
        while (
            Console.ReadLine()?.Split(' ').Select(Number).ToArray() is [var process, var file, var target, var length]
        )
            Console.WriteLine(PosixFile.ErrorOf(() => CopyFrom(process, file, target, length)));
    }

    private static void CopyFrom(int processId, int fileNumber, int targetNumber, int length)
    {
        using var process = new BackingHandle((int)syscall(PidfdOpen, processId, 0, 0));
        using var file = new BackingHandle((int)syscall(PidfdGetfd, process.Number, fileNumber, 0));
        using var target = new BackingHandle((int)syscall(PidfdGetfd, process.Number, targetNumber, 0));
        var kind = Environment.OSVersion.Version >= new Version(6, 6) ? Shared : Private;
        var start = (byte*)BackingHandle.Check(mmap(0, length, Readable, kind, file.Number, 0));
        try
        {
            target.Write(new(start, length), 0); // A system call fails where this process would get SIGBUS.
        }
        finally
        {
            BackingHandle.Check(munmap(start, length));
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long syscall(long number, long first, long second, long third);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long mmap(nint address, long length, int protection, int flags, int file, long offset);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int munmap(byte* address, long length);
}
