using System.Threading.Channels;

namespace Holdfast.Sync.Locking;

/// <summary>Frames on their way to a peer. Adding never waits: if the peer stops reading, the queue ends.</summary>
internal sealed class FrameQueue
{
    private readonly Channel<ReadOnlyMemory<byte>> _frames = Channel.CreateBounded<ReadOnlyMemory<byte>>(
        2 * LockSet.Capacity
    );

    public void Add(ReadOnlyMemory<byte> frame)
    {
        if (!_frames.Writer.TryWrite(frame))
            End();
    }

    public void End() => _frames.Writer.TryComplete();

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAllAsync(CancellationToken cancellationToken) =>
        _frames.Reader.ReadAllAsync(cancellationToken);
}
