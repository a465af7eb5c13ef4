using System.ComponentModel;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Sources;

/// <summary>
/// The standard output of a command. It ends only if the command succeeds: otherwise the last read throws
/// <c>backup.command-failed</c>. The first read starts the command, so it runs after any pre-command.
/// </summary>
/// <param name="command">The program and its arguments. No shell is involved.</param>
/// <param name="cancellationToken">Kills the command.</param>
public sealed class CommandOutputStream(IReadOnlyList<string> command, CancellationToken cancellationToken) : Stream
{
    private ChildProcess? _process;
    private CancellationTokenRegistration _cancellation;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(Span<byte> buffer)
    {
        _process ??= Start();
        var read = _process.StandardOutput.BaseStream.Read(buffer);
        if (read > 0 || buffer.IsEmpty)
            return read;

        _process.WaitForExit();
        cancellationToken.ThrowIfCancellationRequested();
        return _process.ExitCode == 0 ? 0 : throw Failure($"exited with code {_process.ExitCode}");
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing && _process is { } process)
        {
            _cancellation.Dispose();
            process.Dispose();
            _process = null;
        }

        base.Dispose(disposing);
    }

    private ChildProcess Start()
    {
        try
        {
            // env searches PATH as a shell does. .NET would try the current directory first.
            var spec = new ProcessSpec("/usr/bin/env", ["--", .. command]);
            var process = ChildProcess.Start(spec, inheritInput: true, inheritError: true);
            _cancellation = cancellationToken.Register(process.Kill);
            return process;
        }
        catch (Win32Exception error)
        {
            throw Failure($"could not be started: {error.Message}");
        }
    }

    private HoldfastException Failure(string cause) =>
        new(
            ErrorKind.Conflict,
            "backup.command-failed",
            $"Command '{command[0]}' {cause}. No snapshot was saved.",
            "Fix the command and run the backup again."
        );
}
