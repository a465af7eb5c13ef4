using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Locks;

/// <summary>Splits work into short turns under a brief lock, with a pause for waiting jobs between them.</summary>
internal sealed class ExclusiveTurns(VaultRepository vault, TimeProvider time)
{
    private TimeSpan _last;

    /// <summary>Gets how long the lock was held in all.</summary>
    public TimeSpan Total { get; private set; }

    public TimeSpan Longest { get; private set; }

    /// <summary>Runs one turn.</summary>
    /// <param name="patience">The least time to wait for running jobs; null to skip the turn instead.</param>
    public async Task RunAsync(
        TimeSpan? patience,
        Func<VaultLock, CancellationToken, Task> work,
        CancellationToken token
    )
    {
        await Task.Delay(_last, time, token);
        var request = new LockRequest(vault, LockKind.Brief, time) { Patience = patience ?? TimeSpan.Zero };
        var held = patience is null ? (await request.TryTakeAsync(token)).Held : await request.TakeAsync(token);
        if (held is null)
            return;
        try
        {
            await held.WhileHeldAsync(going => work(held, going), token);
        }
        finally
        {
            await held.DisposeAsync();
            _last = time.GetElapsedTime(held.Written);
            (Total, Longest) = (Total + _last, _last > Longest ? _last : Longest);
        }
    }

    /// <summary>Makes changes until none is left or the turn is over. Those of one batch run in parallel.</summary>
    public async Task DrainAsync<T>(
        Queue<T[]> batches,
        VaultLock held,
        Func<T, CancellationToken, ValueTask> change,
        CancellationToken token
    )
    {
        await held.EnsureHeldAsync(token);
        var started = time.GetTimestamp();
        while (batches.TryDequeue(out var batch))
        {
            ParallelOptions parallel = new() { MaxDegreeOfParallelism = batch.Length, CancellationToken = token };
            await Parallel.ForEachAsync(batch, parallel, change);
            if (held.Kind == LockKind.Brief && time.GetElapsedTime(started) >= vault.Locking.TurnLength)
                return;
        }
    }
}
