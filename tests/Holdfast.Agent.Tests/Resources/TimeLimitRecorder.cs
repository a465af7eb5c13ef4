namespace Holdfast.Agent.Tests.Resources;

/// <summary>A clock that records the longest time limit that was set. Its timers never fire.</summary>
internal sealed class TimeLimitRecorder : TimeProvider, ITimer
{
    public TimeSpan Longest { get; private set; }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Change(dueTime, period);
        return this;
    }

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime > Longest)
            Longest = dueTime;
        return true;
    }

    public void Dispose() { }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
