namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Follows the online comparisons of one disk. One that is interrupted starts again.</summary>
public sealed class ReplicaVerifier
{
    private (DateTimeOffset? Due, DateTimeOffset At)? _started;

    /// <summary>Whether this node should start one. Both nodes learn the result, so the first copy's does.</summary>
    public static bool IsDue(ReplicaFacts facts) =>
        facts.Disk.VerifyDue <= facts.Now
        && facts.Disk.Copies[0].Node == facts.Node
        && facts is { Own.State: ReplicaState.Current, Peer.State: ReplicaState.Current }
        && facts.Drbd is { IsMirrored: true, Link: DrbdLink.Connected };

    public void Started(ReplicaFacts facts) => _started = (facts.Disk.VerifyDue, facts.Now);

    /// <summary>Returns the record with the result, from the end of a comparison until that is stored.</summary>
    public DiskRecord? Observe(ReplicaFacts facts)
    {
        if (facts.Drbd is not { IsMirrored: true } || _started?.Due != facts.Disk.VerifyDue)
            _started = null;
        return _started is { At: var at } && facts.Drbd is { Link: DrbdLink.Connected } drbd
            ? facts.Disk with
            {
                VerifiedAt = facts.Now,
                VerifyDue = at + facts.Disk.VerifyEvery,
                DifferingBytes = drbd.OutOfSyncBytes,
            }
            : null;
    }
}
