using Holdfast.Volumes.Transport;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>The server's end of a connection, which can lose the replies.</summary>
internal sealed class LossyStream(Stream inner) : DuplexStream
{
    private volatile bool _losesReplies;

    public void LoseReplies() => _losesReplies = true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _losesReplies ? default : inner.WriteAsync(buffer, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        inner.Dispose();
        base.Dispose(disposing);
    }
}
