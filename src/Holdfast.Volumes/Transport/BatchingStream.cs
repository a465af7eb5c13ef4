namespace Holdfast.Volumes.Transport;

/// <summary>
/// Buffers both directions beneath TLS, which would make a system call and a packet of each 16 KiB record. Written
/// bytes may wait until the next flush, and disposing discards them.
/// </summary>
public sealed class BatchingStream(Stream inner) : DuplexStream
{
    // Small enough that the peer decrypts the start of a large frame while this side encrypts the rest.
    private const int BufferSize = 128 << 10;

    private readonly byte[] _input = GC.AllocateUninitializedArray<byte>(BufferSize);
    private readonly byte[] _output = GC.AllocateUninitializedArray<byte>(BufferSize);
    private Memory<byte> _unread;
    private int _unsent;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty)
            _unread = _input.AsMemory(0, await inner.ReadAsync(_input, cancellationToken));
        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        if (buffer.Length > BufferSize - _unsent)
            await FlushAsync(cancellationToken);
        if (buffer.TryCopyTo(_output.AsMemory(_unsent)))
            _unsent += buffer.Length;
        else
            await inner.WriteAsync(buffer, cancellationToken);
    }

    /// <summary>Buffers the alert that <c>SslStream</c> writes synchronously before it fails a handshake.</summary>
    public override void Write(byte[] buffer, int offset, int count)
    {
        buffer.AsSpan(offset, count).CopyTo(_output.AsSpan(_unsent));
        _unsent += count;
    }

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        await inner.WriteAsync(_output.AsMemory(0, _unsent), cancellationToken);
        _unsent = 0;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
