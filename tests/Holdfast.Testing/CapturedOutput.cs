using System.Buffers;
using System.Text;

namespace Holdfast.Testing;

/// <summary>Drains a pipe on its own thread, so that a busy thread pool never blocks the writer.</summary>
internal sealed class CapturedOutput
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Lock _lock = new();
    private int _nextLine;

    public CapturedOutput(Stream pipe) =>
        Completion = Task.Factory.StartNew(
            () => Drain(pipe),
            CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default
        );

    /// <summary>Gets a task that completes when the last writer has closed the pipe.</summary>
    public Task Completion { get; }

    public byte[] ToArray()
    {
        lock (_lock)
            return _bytes.WrittenSpan.ToArray();
    }

    public override string ToString()
    {
        lock (_lock)
            return Encoding.UTF8.GetString(_bytes.WrittenSpan);
    }

    /// <summary>Returns false if the next line is not complete yet. The line is null after the last one.</summary>
    public bool TryReadLine(out string? line)
    {
        var hasEnded = Completion.IsCompleted;
        lock (_lock)
        {
            var rest = _bytes.WrittenSpan[_nextLine..];
            var end = rest.IndexOf((byte)'\n');
            if (end < 0 && (!hasEnded || rest.IsEmpty))
            {
                line = null;
                return hasEnded;
            }

            line = Encoding.UTF8.GetString(end < 0 ? rest : rest[..end]);
            _nextLine += end < 0 ? rest.Length : end + 1;
            return true;
        }
    }

    private void Drain(Stream pipe)
    {
        using (pipe)
        {
            var buffer = new byte[16384];
            while (pipe.Read(buffer) is > 0 and var count)
            {
                lock (_lock)
                    _bytes.Write(buffer.AsSpan(0, count));
            }
        }
    }
}
