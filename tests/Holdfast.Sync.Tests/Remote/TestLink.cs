using System.IO.Pipes;
using Holdfast.Linux.Processes;
using Holdfast.Sync.Remote;

namespace Holdfast.Sync.Tests.Remote;

/// <summary>A connection between two streams that can lose everything silently, including its own end.</summary>
internal sealed class TestLink : IDisposable
{
    private readonly DuplexStream[] _pipes;
    private readonly TaskCompletionSource _dropping = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TestLink()
    {
        var (up, down) = (new AnonymousPipeServerStream(), new AnonymousPipeServerStream());
        _pipes =
        [
            new(new AnonymousPipeClientStream(PipeDirection.In, down.ClientSafePipeHandle), up),
            new(new AnonymousPipeClientStream(PipeDirection.In, up.ClientSafePipeHandle), down),
        ];
        (Client, Server) = (new(this, _pipes[0]), new(this, _pipes[1]));
    }

    public Side Client { get; }

    public Side Server { get; }

    /// <summary>Gets the number of bytes, in both directions, after which nothing arrives any more.</summary>
    public long DropAfter { get; init; } = long.MaxValue;

    public long Delivered => Client.Received + Server.Received;

    public Task Dropping => _dropping.Task;

    public void Dispose() => Array.ForEach(_pipes, pipe => pipe.Dispose());

    internal sealed class Side(TestLink link, DuplexStream pipe) : DuplexStream(Null, Null)
    {
        private long _received;

        public long Received => Interlocked.Read(ref _received);

        /// <summary>Gets or sets a task that must complete before this side receives anything more.</summary>
        public Task Pause { get; set; } = Task.CompletedTask;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            var length = await pipe.ReadAsync(buffer, cancellationToken);
            await Pause.WaitAsync(cancellationToken);
            if (link.Delivered >= link.DropAfter)
            {
                link._dropping.TrySetResult();
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            }

            Interlocked.Add(ref _received, length);
            return length;
        }

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer,
            CancellationToken cancellationToken = default
        ) => pipe.WriteAsync(buffer, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            if (!link.Dropping.IsCompleted)
                pipe.Dispose();
            base.Dispose(disposing);
        }
    }
}
