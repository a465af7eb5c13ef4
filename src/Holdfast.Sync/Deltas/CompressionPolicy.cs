namespace Holdfast.Sync.Deltas;

/// <summary>Has a connection's content compressed only while one compressor is faster than the link.</summary>
internal sealed class CompressionPolicy
{
    // Flow control lets this much of a stream pass before a slow link makes its sender wait.
    private const long Window = 4 << 20;

    private readonly Lock _lock = new();
    private (long Bytes, TimeSpan Time) _compressed;
    private (long Bytes, TimeSpan Time) _sent;
    private int _streams;

    public bool Compresses { get; private set; } = true;

    public void BeginStream() => Interlocked.Increment(ref _streams);

    public void EndStream() => Interlocked.Decrement(ref _streams);

    /// <param name="bytes">The length before compression.</param>
    public void AddCompressed(int bytes, TimeSpan time)
    {
        lock (_lock)
            _compressed = (_compressed.Bytes + bytes, _compressed.Time + time);
    }

    /// <param name="offset">How many bytes of its stream preceded the block.</param>
    /// <param name="time">How long the transport took to accept it. Concurrent streams share the link.</param>
    public void AddSent(long offset, int bytes, TimeSpan time)
    {
        if (offset < Window)
            return;
        lock (_lock)
        {
            _sent = (_sent.Bytes + bytes, _sent.Time + (time / _streams));
            if (_sent.Bytes < 4 * Window && _sent.Time < TimeSpan.FromSeconds(1))
                return;
            Compresses = _compressed.Bytes == 0 || Rate(_compressed) > Rate(_sent);
            _sent = default;
        }
    }

    private static double Rate((long Bytes, TimeSpan Time) work) => work.Bytes / work.Time.TotalSeconds;
}
