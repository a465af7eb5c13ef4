using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Processes;

/// <summary>Passes every key of the terminal on standard input through, unedited and without an echo.</summary>
public sealed class RawTerminal : IDisposable
{
    private const int StandardInput = 0;
    private const int Now = 0;
    private const int TermiosBytes = 60;

    private readonly byte[] _saved = new byte[TermiosBytes];

    public RawTerminal()
    {
        if (LibC.tcgetattr(StandardInput, _saved) != 0)
            throw Errno.Failure("tcgetattr");
        byte[] raw = [.. _saved];
        LibC.cfmakeraw(raw);
        if (LibC.tcsetattr(StandardInput, Now, raw) != 0)
            throw Errno.Failure("tcsetattr");
    }

    /// <summary>Opens the keyboard. The stream of <see cref="Console"/> would edit lines.</summary>
    public static Stream OpenInput() =>
        new FileStream(new SafeFileHandle(StandardInput, ownsHandle: false), FileAccess.Read, bufferSize: 0);

    public void Dispose() => _ = LibC.tcsetattr(StandardInput, Now, _saved);
}
