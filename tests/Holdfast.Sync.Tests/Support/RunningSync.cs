using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Tests.Support;

/// <summary>A session that watches until it is disposed.</summary>
internal sealed class RunningSync : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public RunningSync(SyncOptions options)
    {
        Session = new(options);
        _running = Task.Run(() => Session.WatchAsync(_stop.Token));
    }

    public SyncSession Session { get; }

    public SyncStatus Status => Session.Status;

    /// <summary>Waits for a condition. Fails at once if the session ends. A timeout is a safety violation.</summary>
    public async Task UntilAsync(Func<bool> condition, string what)
    {
        try
        {
            await Wait.UntilAsync(() => _running.IsCompleted || condition(), what);
        }
        catch (TimeoutException)
        {
            throw new SafetyViolationException(
                $"Timed out waiting for {what}: {Status.State} {Status.WaitReason} {string.Join(' ', Status.Failures)}"
            );
        }

        if (_running.IsCompleted)
            await _running;
    }

    public Task UntilAsync(SyncState state) => UntilAsync(() => Status.State == state, $"the state {state}");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _stop.Dispose();
    }
}
