using System.IO.Pipes;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Processes;

/// <summary>The pipes between Holdfast and a program that carries a protocol, such as ssh.</summary>
public static class Pipes
{
    private const int DuplicateCloseOnExec = 1030; // F_DUPFD_CLOEXEC
    private const int SetPipeSize = 1031; // F_SETPIPE_SZ
    private const int FirstFreeDescriptor = 3;
    private const int Capacity = 1 << 20;

    public static DuplexStream Join(PipeStream input, PipeStream output)
    {
        Enlarge(input);
        Enlarge(output);
        return new(input, output);
    }

    /// <summary>The default of 64 KiB costs a context switch every few frames. A refusal only costs speed.</summary>
    public static void Enlarge(Stream pipe) =>
        _ = LibC.fcntl((int)((PipeStream)pipe).SafePipeHandle.DangerousGetHandle(), SetPipeSize, Capacity);

    /// <summary>Opens standard input and output for reads and writes that can be cancelled.</summary>
    /// <exception cref="IOException">They are not pipes or sockets.</exception>
    public static DuplexStream OpenStandard() => Join(Open(0, PipeDirection.In), Open(1, PipeDirection.Out));

    // Closing the original would let the next opened file become standard output.
    private static AnonymousPipeClientStream Open(int descriptor, PipeDirection direction) =>
        new(direction, new SafePipeHandle(LibC.fcntl(descriptor, DuplicateCloseOnExec, FirstFreeDescriptor), true));
}
