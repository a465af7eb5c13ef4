namespace Holdfast.Vault.Locks;

/// <summary>What locks mean to each other: restic's rules, so that both can work on one vault.</summary>
internal static class LockRules
{
    /// <summary>A lock that was not refreshed for this long has no owner any more.</summary>
    public static readonly TimeSpan StaleAfter = TimeSpan.FromMinutes(30);

    /// <summary>How often an owner writes its lock anew.</summary>
    public static readonly TimeSpan RefreshEvery = TimeSpan.FromMinutes(5);

    /// <summary>An owner that could not refresh its lock for this long stops working under it: well before others may take it for dead, whatever their clocks say.</summary>
    public static readonly TimeSpan LostAfter = TimeSpan.FromMinutes(20);

    /// <summary>Between writing a lock and looking again for others: a lock written at the same moment shows by then. Who shares does not wait where that shows at once.</summary>
    public static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(200);

    /// <summary>The least time that a change of snapshots waits for running jobs.</summary>
    public static readonly TimeSpan BriefPatience = TimeSpan.FromSeconds(15);

    /// <summary>A brief lock of this age probably belongs to a host that died. That is no proof, so it stays.</summary>
    public static readonly TimeSpan OverdueAfter = TimeSpan.FromMinutes(1);

    public static bool IsOverdue(LockRecord other, DateTimeOffset now) =>
        other.Kind == LockKind.Brief && now - other.Time >= OverdueAfter;

    /// <summary>Whether one keeps the other out. Snapshots may change during a prune: its commit rechecks.</summary>
    public static bool Conflict(LockKind wanted, LockRecord other) => other.Pin is null && (wanted, other.Kind) switch
    {
        (LockKind.Exclusive, _) or (_, LockKind.Exclusive or LockKind.Brief) => true,
        (LockKind.Brief, LockKind.Shared) or (LockKind.Prune, LockKind.Prune) => true,
        _ => false,
    };

    /// <summary>Whether a lock asks new jobs to wait. That of a killed process soon stops counting.</summary>
    public static bool HoldsBack(LockRecord other, DateTimeOffset now) =>
        other.Kind == LockKind.Waiting && (now - other.Time).Duration() < 2 * HoldBackSchedule.Longest;

    /// <summary>How long to wait for a lock without being asked to. A brief one ends, or else becomes stale.</summary>
    public static TimeSpan LeastWait(LockKind wanted, LockKind other, TimeSpan patience) => (wanted, other) switch
    {
        (LockKind.Exclusive, _) => TimeSpan.Zero,
        (_, LockKind.Brief or LockKind.Waiting) => StaleAfter + RefreshEvery,
        (LockKind.Brief, LockKind.Shared) => patience,
        _ => TimeSpan.Zero,
    };

    /// <summary>Whether its owner is gone: refreshed too long ago, or a process of this machine that no longer runs.</summary>
    public static bool IsStale(LockRecord record, DateTimeOffset now, string thisHost, Func<int, bool> isRunning) =>
        now - record.Time > StaleAfter || (record.Hostname == thisHost && !isRunning(record.Pid));
}
