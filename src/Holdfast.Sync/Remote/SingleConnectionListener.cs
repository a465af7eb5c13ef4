using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Holdfast.Sync.Remote;

/// <summary>A Kestrel transport that accepts one existing stream.</summary>
internal sealed class SingleConnectionListener(MonitoredStream stream) : IConnectionListenerFactory, IConnectionListener
{
    private const int SegmentLength = 256 << 10;

    private readonly TaskCompletionSource<ConnectionContext?> _unbound = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _accepted;

    /// <summary>Gets a placeholder. Kestrel needs an address, but no socket is opened.</summary>
    public EndPoint EndPoint { get; } = new IPEndPoint(IPAddress.Loopback, 0);

    /// <summary>Gets a task that completes when Kestrel has finished with the connection.</summary>
    public Task Ended => _ended.Task;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(this);

    public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        Interlocked.Exchange(ref _accepted, true) ? new(_unbound.Task) : new(new Connection(stream, _ended));

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    public ValueTask DisposeAsync()
    {
        _unbound.TrySetResult(null);
        return ValueTask.CompletedTask;
    }

    private sealed class Connection : DefaultConnectionContext, IDuplexPipe, IMemoryPoolFeature
    {
        private readonly MonitoredStream _stream;
        private readonly TaskCompletionSource _ended;

        public Connection(MonitoredStream stream, TaskCompletionSource ended)
        {
            // Kestrel cancels its pending read every second, which not every stream survives. A pipe absorbs that.
            var received = new Pipe(
                new(
                    MemoryPool,
                    readerScheduler: PipeScheduler.Inline,
                    pauseWriterThreshold: 4 * SegmentLength,
                    resumeWriterThreshold: 2 * SegmentLength,
                    useSynchronizationContext: false
                )
            );
            (_stream, _ended) = (stream, ended);
            Input = received.Reader;
            Output = PipeWriter.Create(stream, new(MemoryPool, leaveOpen: true));
            Transport = this;
            ConnectionClosed = stream.Closed;
            Features.Set<IMemoryPoolFeature>(this);
            _ = Task.Run(() => ReceiveAsync(received.Writer));
        }

        public PipeReader Input { get; }

        public PipeWriter Output { get; }

        public MemoryPool<byte> MemoryPool { get; } = new LargeSegmentPool();

        public override void Abort(ConnectionAbortedException abortReason) => _stream.Dispose();

        public override ValueTask DisposeAsync()
        {
            _ended.TrySetResult();
            return base.DisposeAsync();
        }

        private async Task ReceiveAsync(PipeWriter writer)
        {
            try
            {
                while (await _stream.ReadAsync(writer.GetMemory(SegmentLength / 4)) is > 0 and var length)
                {
                    writer.Advance(length);
                    if ((await writer.FlushAsync(_stream.Closed)).IsCompleted)
                        break;
                }
            }
            catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
            {
                // However the input ends, the connection is over.
            }
            finally
            {
                await writer.CompleteAsync();
                await _stream.DisposeAsync();
            }
        }
    }

    // Kestrel asks for 4 KiB at a time, which would cost a system call or an allocation for each page of content.
    private sealed class LargeSegmentPool : MemoryPool<byte>
    {
        public override int MaxBufferSize => Shared.MaxBufferSize;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
            Shared.Rent(Math.Max(minBufferSize, SegmentLength));

        protected override void Dispose(bool disposing) { }
    }
}
