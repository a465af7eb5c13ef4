using System.Runtime.CompilerServices;

namespace Holdfast.Sync.Locking;

/// <summary>Connects a guard to the newest exchange. Without one, what the guard sends is dropped.</summary>
internal sealed class LockRelay(Action<LockMessage> toGuard) : ILockPeer
{
    private FrameQueue? _current;

    public void Send(LockMessage message) => Volatile.Read(ref _current)?.Add(message.Encode());

    public void End() => Volatile.Read(ref _current)?.End();

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ExchangeAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> incoming,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var outgoing = new FrameQueue();
        Interlocked.Exchange(ref _current, outgoing)?.End();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var receiving = ReceiveAsync(incoming, outgoing, stop.Token);
        try
        {
            await foreach (var frame in outgoing.ReadAllAsync(cancellationToken))
                yield return frame;
        }
        finally
        {
            Interlocked.CompareExchange(ref _current, null, outgoing);
            await stop.CancelAsync();
            await receiving;
        }
    }

    private async Task ReceiveAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> incoming,
        FrameQueue outgoing,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await foreach (var frame in incoming.WithCancellation(cancellationToken))
            {
                if (Volatile.Read(ref _current) == outgoing && LockMessage.Decode(frame.Span) is { } message)
                    toGuard(message);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // However the transport fails, the exchange ends and the coordinator starts another.
        }
        finally
        {
            outgoing.End();
        }
    }
}
