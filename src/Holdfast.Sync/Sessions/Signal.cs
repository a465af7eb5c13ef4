namespace Holdfast.Sync.Sessions;

/// <summary>Wakes every waiter. Take <see cref="Next"/> before testing the condition, so that no wake-up is lost.</summary>
internal sealed class Signal(TimeProvider time)
{
    private TaskCompletionSource _next = new();

    public Task Next => Volatile.Read(ref _next).Task;

    public void Set() => Interlocked.Exchange(ref _next, new()).SetResult();

    /// <summary>Waits for the signal, or until the timeout if there is one.</summary>
    public async Task WaitAsync(Task next, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        try
        {
            // Timers round down, and a timeout of zero would spin until the deadline.
            var limit = timeout is { } wait
                ? TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(wait.TotalMilliseconds)))
                : Timeout.InfiniteTimeSpan;
            await next.WaitAsync(limit, time, cancellationToken);
        }
        catch (TimeoutException) { }

        // Leave the stack of whoever called Set. Unlike RunContinuationsAsynchronously, a simulation can schedule this.
        await Task.Yield();
    }

    public async Task WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (var next = Next; !condition(); next = Next)
            await WaitAsync(next, null, cancellationToken);
    }
}
