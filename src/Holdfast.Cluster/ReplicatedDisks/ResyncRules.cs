namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Decides when a resync may run, so that a failing one does not keep the role from writing.</summary>
public static class ResyncRules
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(15);

    public static bool IsPaused(DiskRecord disk, DateTimeOffset now) =>
        disk.Pause is { } pause && !(pause.Until <= now);

    /// <summary>Whether this node may be connected to its outdated peer.</summary>
    internal static bool MayRun(ReplicaFacts facts) =>
        facts.Disk.HasAdmitted(facts.Peer) && !IsPaused(facts.Disk, facts.Now);

    /// <summary>Whether this node has lost the connection to a peer that it had begun to resynchronize.</summary>
    internal static bool HasLostAttempt(ReplicaFacts facts) =>
        facts is { Own.State: ReplicaState.Current, Peer: { State: ReplicaState.Outdated, IsChecked: true } }
        && facts.Drbd
            is { Link: DrbdLink.Connecting }
                and ({ IsSuspended: true, IsResyncHeld: true } or { PassesErrors: true })
        && !IsPaused(facts.Disk, facts.Now);

    /// <summary>Whether a resync to this node has ended without the blocks that the source could not read.</summary>
    internal static bool HasMetReadError(ReplicaFacts facts) =>
        facts is { Disk: { HasEvidence: true, Pause: not { Cause: ResyncPauseCause.ReadError } } }
        && facts.Drbd
            is {
                Link: DrbdLink.Connected,
                Disk: DrbdDisk.Inconsistent,
                PeerDisk: DrbdDisk.UpToDate,
                OutOfSyncBytes: > 0
            };

    /// <summary>Starts or ends the pause in a record that is about to be committed.</summary>
    internal static DiskRecord Track(ReplicaFacts facts, DiskRecord next)
    {
        if (next.Copies.All(copy => copy.State != ReplicaState.Outdated))
            return next with { Pause = null };
        if (!HasLostAttempt(facts))
            return next;
        var attempts = next.Pause?.Attempts ?? 0;
        var seconds = Math.Min(FirstPause.TotalSeconds * Math.Pow(4, attempts), LongestPause.TotalSeconds);
        return next with { Pause = new(ResyncPauseCause.ConnectionLost, facts.Now.AddSeconds(seconds), attempts + 1) };
    }
}
