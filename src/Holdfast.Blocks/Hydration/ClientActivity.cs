namespace Holdfast.Blocks.Hydration;

/// <summary>Tracks what programs do on the mount, so that background hydration lets them go first.</summary>
internal sealed class ClientActivity(TimeProvider time)
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan QuietTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ShareOfSecond = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private long? _started;
    private long _lastUse;
    private long _lastFetch;
    private int _fetches;

    /// <summary>Starts the period in which a service is expected to start. It gets a moment to show up.</summary>
    public void ExpectStart() => _started = _lastUse = time.GetTimestamp();

    public void NoteUse() => Volatile.Write(ref _lastUse, time.GetTimestamp());

    public void BeginFetch() => Interlocked.Increment(ref _fetches);

    public void EndFetch()
    {
        Volatile.Write(ref _lastFetch, time.GetTimestamp());
        Interlocked.Decrement(ref _fetches);
    }

    /// <summary>Gets whether hydration must wait. After the start it has a part of every second, so it ends.</summary>
    public bool HasPriority
    {
        get
        {
            var age = time.GetElapsedTime(_started ?? 0);
            var isFetching = Volatile.Read(ref _fetches) > 0 || IsRecent(ref _lastFetch);
            return _started is not null && age < StartTime
                ? isFetching || IsRecent(ref _lastUse)
                : isFetching && age.Milliseconds >= ShareOfSecond.Milliseconds;
        }
    }

    public async ValueTask YieldAsync(CancellationToken cancellationToken)
    {
        while (HasPriority)
            await Task.Delay(PollInterval, time, cancellationToken);
    }

    private bool IsRecent(ref long timestamp) => time.GetElapsedTime(Volatile.Read(ref timestamp)) < QuietTime;
}
