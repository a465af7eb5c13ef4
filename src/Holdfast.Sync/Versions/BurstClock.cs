namespace Holdfast.Sync.Versions;

/// <summary>
/// Divides the batches of a watch into bursts, of which an undo reverts the last. Only the time between batches counts,
/// so a long transfer is one burst.
/// </summary>
internal sealed class BurstClock(TimeProvider time)
{
    // Longer than the delay of deletions, which belong to the edits that came with them.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(5);

    // A folder that never rests has shorter pauses, which add up.
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private DateTimeOffset _start = time.GetUtcNow();
    private long _lastEnd = time.GetTimestamp();
    private TimeSpan _idleTime;
    private int _batches;

    /// <summary>Gets when the current burst began.</summary>
    public DateTimeOffset Start
    {
        get
        {
            lock (_gate)
                return _start;
        }
    }

    public void BeginBatch()
    {
        lock (_gate)
        {
            if (_batches++ > 0)
                return;
            var pause = time.GetElapsedTime(_lastEnd);
            _idleTime += pause;
            if (pause >= MinPause || _idleTime >= MaxIdleTime)
                (_start, _idleTime) = (time.GetUtcNow(), TimeSpan.Zero);
        }
    }

    public void EndBatch()
    {
        lock (_gate)
            (_batches, _lastEnd) = (_batches - 1, time.GetTimestamp());
    }
}
