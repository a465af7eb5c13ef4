namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Follows the online comparisons of one disk. Only an interrupted segment starts again.</summary>
public sealed class ReplicaVerifier
{
    public const long SegmentBytes = 4L << 30;

    private (DateTimeOffset? Due, DateTimeOffset At, long End)? _started;

    /// <summary>Whether this node should start a segment. The first copy's node runs them all.</summary>
    public static bool IsDue(ReplicaFacts facts) =>
        facts.Disk.VerifyDue <= facts.Now
        && IsVerifier(facts)
        && AreBothCurrent(facts)
        && facts.Drbd is { IsMirrored: true, Link: DrbdLink.Connected };

    /// <summary>Whether this node's segment is no longer wanted, or is in the way of a resync.</summary>
    public static bool MustStop(ReplicaFacts facts) =>
        facts.Drbd is { Link: DrbdLink.Verifying }
        && IsVerifier(facts)
        && !(AreBothCurrent(facts) && facts.Disk.VerifyDue <= facts.Now);

    /// <summary>Returns where the next segment ends. A record without progress has only one.</summary>
    public static long SegmentEnd(ReplicaFacts facts) =>
        facts.Disk.HasEvidence
            ? Math.Min(facts.Disk.VerifiedBytes + SegmentBytes, facts.Drbd!.Bytes)
            : facts.Drbd!.Bytes;

    public void Started(ReplicaFacts facts) => _started = (facts.Disk.VerifyDue, facts.Now, SegmentEnd(facts));

    /// <summary>Forgets the running segment, so that its end does not count.</summary>
    public void Cancel() => _started = null;

    /// <summary>Returns the record with the result, from the end of a segment until that is stored.</summary>
    public DiskRecord? Observe(ReplicaFacts facts)
    {
        var disk = facts.Disk;
        if (
            facts.Drbd is not { IsMirrored: true }
            || !AreBothCurrent(facts)
            || _started?.Due != disk.VerifyDue
            || _started?.End == disk.VerifiedBytes
        )
            Cancel();
        if (_started is not var (_, at, end) || facts.Drbd is not { Link: DrbdLink.Connected } drbd)
            return null;
        disk = disk with { DifferingBytes = drbd.OutOfSyncBytes };
        return end < drbd.Bytes
            ? disk with
            {
                VerifiedBytes = end,
            }
            : disk with
            {
                VerifiedBytes = 0,
                VerifiedAt = facts.Now,
                VerifyDue = at + disk.VerifyEvery,
            };
    }

    private static bool IsVerifier(ReplicaFacts facts) => facts.Disk.Copies[0].Node == facts.Node;

    private static bool AreBothCurrent(ReplicaFacts facts) =>
        facts is { Own.State: ReplicaState.Current, Peer.State: ReplicaState.Current };
}
