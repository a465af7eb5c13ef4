namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

/// <summary>The system's time, except that a timer of <see cref="Limit"/> fires when the test says so.</summary>
internal sealed class SwitchoverClock : TimeProvider
{
    public static readonly TimeSpan Limit = TimeSpan.FromDays(2);

    private readonly TaskCompletionSource<ITimer> _timer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Waits until a switchover has begun, and lets its limit pass.</summary>
    public async Task ExpireAsync(CancellationToken cancellationToken) =>
        (await _timer.Task.WaitAsync(cancellationToken)).Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime == Limit)
            _timer.TrySetResult(timer);
        return timer;
    }
}
