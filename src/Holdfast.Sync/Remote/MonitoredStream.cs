using System.Runtime.CompilerServices;
using Holdfast.Linux.Processes;

namespace Holdfast.Sync.Remote;

/// <summary>A connection that closes itself when nothing arrives for the timeout.</summary>
/// <remarks>
/// HTTP/2 pings are no substitute: on a slow link they queue behind megabytes of content, and time out although data
/// flows. Here every byte counts as a sign of life. Ticks are counted instead of time, so that a pause of this process
/// is not blamed on the peer.
/// </remarks>
internal sealed class MonitoredStream : DuplexStream
{
    private readonly CancellationTokenSource _closed = new();
    private readonly ITimer _timer;
    private int _silentTicks;

    public MonitoredStream(Stream stream, ConnectionOptions options)
        : base(stream, stream)
    {
        Closed = _closed.Token;
        _timer = options.Time.CreateTimer(_ => Tick(), null, options.HeartbeatInterval, options.HeartbeatInterval);
    }

    public CancellationToken Closed { get; }

    public bool TimedOut { get; private set; }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using var linked = Link(cancellationToken);
        var length = await base.ReadAsync(buffer, linked?.Token ?? Closed);
        Volatile.Write(ref _silentTicks, 0);
        return length;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        using var linked = Link(cancellationToken);
        await base.WriteAsync(buffer, linked?.Token ?? Closed);
    }

    // The token source is not disposed: it has no timer, and reads and writes may still observe it.
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _timer.Dispose();
            _closed.Cancel();
        }

        base.Dispose(disposing);
    }

    private CancellationTokenSource? Link(CancellationToken token) =>
        token.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(token, Closed) : null;

    private void Tick()
    {
        if (Interlocked.Increment(ref _silentTicks) <= ConnectionOptions.HeartbeatsPerTimeout)
            return;
        TimedOut = true;
        _closed.Cancel();
    }
}
