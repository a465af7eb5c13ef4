using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Locks;

/// <summary>Takes one lock, and waits for those that are in its way (ADR 139).</summary>
internal sealed class LockRequest(VaultRepository vault, LockKind kind, TimeProvider time)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SilentWait = TimeSpan.FromSeconds(2);

    private readonly long _started = time.GetTimestamp();
    private LockParty? _party = vault.Locking.Party;
    private bool _hasReported;
    private bool _hasReportedOverdue;

    /// <summary>Gets the least time that it waits for shared locks, whatever the vault's policy says.</summary>
    public TimeSpan Patience { get; init; }

    private TimeSpan Elapsed => time.GetElapsedTime(_started);

    /// <exception cref="HoldfastException"><c>lock.held</c>, <c>lock.unreadable</c>, <c>lock.required</c>.</exception>
    public async Task<VaultLock> TakeAsync(CancellationToken token) => (await TakeAsync(onOverdue: null, token))!;

    /// <param name="onOverdue">If given, an overdue lock is reported to it, and the result is null.</param>
    public async Task<VaultLock?> TakeAsync(Action<string>? onOverdue, CancellationToken token)
    {
        HoldBackSchedule schedule = new();
        VaultLock? waiting = null;
        try
        {
            while (true)
            {
                var (held, blockers) = await TryTakeAsync(token);
                if (held is not null)
                    return held;
                if (onOverdue is not null && blockers.TrueForAll(IsOverdue))
                {
                    onOverdue(HeldError(blockers[0]).Message);
                    return null;
                }

                var left = RequireTimeLeft(blockers);
                if (kind == LockKind.Brief && schedule.ShouldHoldBack(blockers, Elapsed))
                    waiting ??= await VaultLock.WriteAsync(vault, LockKind.Waiting, _party, time, token);
                else
                    await WithdrawAsync();

                // Without jitter, two processes that cron started together would keep refusing each other.
                var pause = waiting is null ? Min(ShortestPause + (Elapsed / 16), LongestPause) : ShortestPause;
                await Task.Delay(Min(pause * (0.5 + Random.Shared.NextDouble()), left), time, token);
            }
        }
        finally
        {
            await WithdrawAsync();
        }

        async Task WithdrawAsync()
        {
            if (waiting is not null)
                await waiting.DisposeAsync();
            waiting = null;
        }
    }

    /// <summary>Returns the lock, or else the locks that are in its way.</summary>
    public async Task<(VaultLock? Held, List<LockRecord> Blockers)> TryTakeAsync(CancellationToken token)
    {
        vault.Locking.RequireEnabled();
        if (vault.Locking.Lease is { } lease)
            _party ??= await lease.JoinAsync(token);
        var blockers = await FindBlockersAsync(own: null, token);
        if (blockers.Count > 0)
            return (null, blockers);
        var held = await WriteAsync(token);
        try
        {
            // Of two that each write and then list, at least one sees the other, once the listing shows both.
            if (kind != LockKind.Shared || !vault.Backend.ShowsAtOnce)
                await Task.Delay(LockRules.SettleTime, time, token);
            blockers = await FindBlockersAsync(held.Name, token);
        }
        catch
        {
            await held.DisposeAsync();
            throw;
        }

        if (blockers.Count == 0)
            return (held, blockers);
        await held.DisposeAsync();
        return (null, blockers);
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private bool IsOverdue(LockRecord other) => LockRules.IsOverdue(other, time.GetUtcNow());

    // Only the holders of the other kinds remove files, so only they get the reserve of a full disk.
    private async Task<VaultLock> WriteAsync(CancellationToken token)
    {
        try
        {
            return await VaultLock.WriteAsync(vault, kind, _party, time, token);
        }
        catch (HoldfastException error) when (error.Code == "vault.full" && kind != LockKind.Shared)
        {
            if (!vault.Backend.ReleaseReserve())
                throw;
            return await VaultLock.WriteAsync(vault, kind, _party, time, token);
        }
    }

    private TimeSpan RequireTimeLeft(List<LockRecord> blockers)
    {
        var blocker = blockers.MinBy(other => LockRules.LeastWait(kind, other.Kind, Patience))!;
        var least = LockRules.LeastWait(kind, blocker.Kind, Patience);
        var (limit, elapsed) = (least > vault.Locking.RetryFor ? least : vault.Locking.RetryFor, Elapsed);
        if (elapsed >= limit)
            throw HeldError(blocker);
        var isOverdue = IsOverdue(blocker);
        if (isOverdue ? !_hasReportedOverdue : !_hasReported && (least == TimeSpan.Zero || elapsed >= SilentWait))
        {
            (_hasReported, _hasReportedOverdue) = (true, isOverdue);
            vault.Locking.OnWait?.Invoke(HeldError(blocker), limit);
        }

        return limit - elapsed;
    }

    private async Task<List<LockRecord>> FindBlockersAsync(string? own, CancellationToken token)
    {
        var (locks, unreadable) = await LockFiles.ScanAsync(vault, token);

        // A process that already has a shared lock is one of those that the waiting process waits for.
        var yields =
            kind == LockKind.Shared
            && Elapsed < HoldBackSchedule.Longest
            && !locks.Any(file => file.Record.Kind == LockKind.Shared && LockOwner.IsThisProcess(file.Record));
        List<LockRecord> blockers = [];
        foreach (var (name, other) in locks.Where(file => file.Name != own && file.Record.Pin is null))
        {
            var blocks = LockRules.Conflict(kind, other) || (yields && LockRules.HoldsBack(other, time.GetUtcNow()));

            // Its owner, should it live after all, finds it gone and records nothing.
            if ((blocks || kind != LockKind.Shared) && await IsAbandonedAsync(other, token))
                await LockFiles.RemoveAsync(vault, name, token);
            else if (blocks)
                blockers.Add(other);
        }

        // Backups and restores themselves go ahead (ADR 50).
        if (blockers.Count == 0 && kind != LockKind.Shared && unreadable is [var damaged, ..])
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "lock.unreadable",
                $"The lock {damaged} of the vault {vault.Backend.Location} cannot be read "
                    + "and may belong to a running backup.",
                "When nothing is using the vault, run: holdfast vault unlock --remove-all"
            );
        }

        return blockers;
    }

    private async Task<bool> IsAbandonedAsync(LockRecord other, CancellationToken token) =>
        VaultLock.IsStale(other, time)
        || (
            _party is not null
            && other.Party is { } holder
            && holder != _party.Name
            && await _party.IsOverAsync(holder, token)
        );

    private HoldfastException HeldError(LockRecord other)
    {
        var how =
            other.Exclusive ? " exclusively"
            : other.Kind == LockKind.Prune ? " for a prune"
            : "";

        // A waiting process shows only the message.
        var advice = IsOverdue(other)
            ? " This lock normally lasts seconds, and expires at "
                + $"{(other.Time + LockRules.StaleAfter).UtcDateTime:HH:mm:ss}Z. "
                + "If that host is down, remove it now with 'holdfast vault unlock --remove-all'."
            : "";
        return new(
            ErrorKind.Conflict,
            "lock.held",
            $"The vault {vault.Backend.Location} is locked{how} by process {other.Pid} on {other.Hostname} "
                + $"(user {other.Username}), last refreshed at {other.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z.{advice}",
            "Wait for it to finish. If it is no longer running: holdfast vault unlock"
        );
    }
}
