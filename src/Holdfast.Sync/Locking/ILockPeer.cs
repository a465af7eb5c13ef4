namespace Holdfast.Sync.Locking;

/// <summary>An endpoint's side of file locking, as the coordinator or a transport sees it.</summary>
public interface ILockPeer
{
    /// <summary>The longest frame in bytes.</summary>
    const int MaxFrameLength = 16 << 10;

    /// <summary>Exchanges opaque frames in order until either side ends. A new exchange ends the last.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ExchangeAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> incoming,
        CancellationToken cancellationToken
    );
}
