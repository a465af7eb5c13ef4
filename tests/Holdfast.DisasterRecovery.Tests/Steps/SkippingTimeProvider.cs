namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>Ends each delay at once, and moves the timestamp on by its length.</summary>
internal sealed class SkippingTimeProvider(Action onDelay) : TimeProvider
{
    private TimeSpan _elapsed;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _elapsed.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _elapsed += dueTime;
        Assert.True(_elapsed < TimeSpan.FromHours(1), "A step waits for a state that the cluster never reaches.");
        onDelay();
        return base.CreateTimer(callback, state, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }
}
