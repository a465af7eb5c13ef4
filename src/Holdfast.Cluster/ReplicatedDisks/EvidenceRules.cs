namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>
/// Records how far each copy's journal has come, and judges a returning copy by it. These are rules 10 to 13 of the
/// README.
/// </summary>
public static class EvidenceRules
{
    /// <summary>Returns why this node's copy is not what the record expects; null if it is.</summary>
    public static CopyDoubt? DoubtOf(ReplicaFacts facts, CopyEvidence found)
    {
        var (own, isOutdated) = (facts.Own, facts.Own.State == ReplicaState.Outdated);
        if (!facts.Disk.HasEvidence || (own.IsZeroed && found.Uuid is null))
            return null;

        // DRBD never makes an inconsistent copy a source, and a write-back replaces the journal.
        if (!isOutdated && (!found.IsConsistent || facts.IsRewriting))
            return null;
        return facts.Disk.Uuid is { } uuid && found.Uuid != uuid ? CopyDoubt.OtherData
            : isOutdated && (!found.IsConsistent || own.Mark is null || found.Journal is null) ? CopyDoubt.Unproven
            : found.Journal?.IsBefore(own.Mark) == true ? CopyDoubt.RolledBack
            : own.Mark?.IsBefore(found.Journal) == true ? CopyDoubt.Modified
            : null;
    }

    /// <summary>Rule 11: gives up a doubtful copy, and makes DRBD forget what it knows about it.</summary>
    internal static ReplicaPlan Reject(ReplicaFacts facts, CopyDoubt doubt)
    {
        var disk = facts.Disk.With(facts.Node, ReplicaState.Outdated, facts.Now);
        var own = disk.On(facts.Node)!;
        own = own with
        {
            Mark = null,
            IsZeroed = false,
            IsChecked = facts.Drbd is null,
            Doubt = own.CurrentUntil is null ? null : own.Doubt ?? doubt,
        };
        disk = disk.With(facts.Node, own);
        return facts.Drbd is null
            ? new(disk, doubt == CopyDoubt.OtherData ? DrbdStep.Invalidate : DrbdStep.Forget, DrbdStep.Attach)
            : new(disk, DrbdStep.Disconnect, DrbdStep.Down);
    }

    /// <summary>Records that this node's copy has passed its check.</summary>
    internal static DiskRecord Admit(ReplicaFacts facts, DiskRecord disk, CopyEvidence found) =>
        disk.HasEvidence && disk.On(facts.Node) is { State: not ReplicaState.Current } own
            ? disk.With(
                own.Node,
                own with
                {
                    IsChecked = true,
                    Found = own.State == ReplicaState.Unconfirmed ? found : null,
                }
            )
            : disk;

    /// <summary>Rule 13, for an unconfirmed copy that has passed its check and is not connected.</summary>
    internal static ReplicaPlan? Compare(ReplicaFacts facts)
    {
        var (disk, own, peer) = (facts.Disk, facts.Own, facts.Peer);
        if (peer.State == ReplicaState.Outdated)
            return own.Mark is null ? null : new(disk.WithOnly(own.Node, facts.Now) with { Primary = null });
        if (peer.State != ReplicaState.Unconfirmed || !disk.HasAdmitted(peer) || IsBehind(peer, own))
            return null;
        return IsBehind(own, peer)
            ? Reject(
                facts with
                {
                    Disk = disk.WithOnly(peer.Node, facts.Now) with { Primary = null },
                },
                CopyDoubt.RolledBack
            )
            : ReplicaPlan.Do(DrbdStep.Connect);
    }

    // A copy that has forgotten its generations may have finished a resync and then received more writes (rule 9).
    private static bool IsBehind(DiskReplica one, DiskReplica other) =>
        one.Found is { IsConsistent: true, IsAhead: false, Journal: { } journal } found
        && other.Found is { IsConsistent: true, Journal: { } rival } rivalFound
        && (rivalFound.HasForgotten && !found.HasForgotten ? journal.Head <= rival.Head : journal.IsBefore(rival));

    /// <summary>Returns a record that only brings the evidence up to date; null if it would be the same.</summary>
    internal static DiskRecord? Refresh(ReplicaFacts facts, DrbdState drbd)
    {
        var disk = facts.Disk;
        if (facts.Own.State != ReplicaState.Current || drbd.IsSuspended || drbd.IsPeerPrimary)
            return null;

        // The upgrade waits for a running resync, which would start again.
        if (!disk.HasEvidence)
            return facts.Format >= DiskRecord.EvidenceFormat && (drbd.IsMirrored || !drbd.IsConnected)
                ? disk.WithEvidence(facts.Now)
                : null;
        var next = Stamp(facts, disk);
        return next.Uuid == disk.Uuid && next.Copies.SequenceEqual(disk.Copies) ? null : disk;
    }

    /// <summary>Rule 10: adds what a current copy knows to a record that it is about to commit.</summary>
    internal static DiskRecord Stamp(ReplicaFacts facts, DiskRecord next)
    {
        var (own, peer) = (next.On(facts.Node)!, next.PeerOf(facts.Node));
        if (!next.HasEvidence || own.State != ReplicaState.Current || facts.Drbd is not { } drbd)
            return next;
        var found = facts.IsRewriting || drbd.Disk < DrbdDisk.Consistent ? null : facts.Evidence;
        if (facts.IsRewriting)
            (next, own) = (next with { Uuid = null }, own with { Mark = null });
        else if (found is not null)
        {
            var isIdle = drbd is { IsMirrored: true, IsPrimary: false, IsPeerPrimary: false } && next.Primary is null;
            var reached = isIdle ? found.Journal?.Head : found.Journal?.Settled;
            (next, own) = (next with { Uuid = found.Uuid }, own with { Mark = reached is { } at ? new(at) : null });
        }

        own = own with { ForcedState = drbd.Disk == DrbdDisk.UpToDate ? null : own.ForcedState };
        return next.With(own.Node, own).With(peer.Node, StampPeer(facts, drbd, peer, own.Mark, found?.Journal));
    }

    private static DiskReplica StampPeer(
        ReplicaFacts facts,
        DrbdState drbd,
        DiskReplica peer,
        JournalMark? checkpoint,
        JournalMark? journal
    )
    {
        if (peer.State == ReplicaState.Current)
            return drbd.IsMirrored || facts.IsRewriting ? peer with { Mark = checkpoint } : peer;
        if (peer.State != ReplicaState.Outdated)
            return peer;

        // Once a resync has begun, the state in which the peer left is no longer the right one.
        if (drbd is { IsConnected: true, PeerDisk: DrbdDisk.Inconsistent } || ResyncRules.HasLostAttempt(facts))
            return peer with { Mark = null, IsZeroed = false };

        // A primary that was not frozen has written on, so the peer keeps its last checkpoint.
        if (
            facts.Peer.State < ReplicaState.Unconfirmed
            || drbd is { IsConnected: true } or { IsPrimary: true, IsSuspended: false }
        )
            return peer;
        var isQuiet = drbd.IsPrimary ? !drbd.HasPendingIo : facts.Disk.Primary is null;
        return peer with { Mark = isQuiet && journal?.Head is { } head ? new(head, head) : journal };
    }
}
