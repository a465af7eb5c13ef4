namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Decides what a node does with its copy of a replicated disk. The README has the numbered rules.</summary>
public static class ReplicaRules
{
    /// <summary>Longer than any profile's kill time, so that the leash has killed the role's processes.</summary>
    private static readonly TimeSpan KillWait = TimeSpan.FromSeconds(1);

    /// <summary>Returns null if there is nothing to do now.</summary>
    public static ReplicaPlan? Next(ReplicaFacts facts)
    {
        var plan = Decide(facts);
        if (plan is null && facts.Drbd is { } drbd && EvidenceRules.Refresh(facts, drbd) is { } refreshed)
            plan = new(refreshed);
        return plan?.Record is { } next
            ? plan with
            {
                Record = EvidenceRules.Stamp(facts, ResyncRules.Track(facts, next)),
            }
            : plan;
    }

    /// <summary>Whether the disk may be mounted.</summary>
    public static bool IsPromoted(ReplicaFacts facts) =>
        facts is { Own.State: ReplicaState.Current, Drbd: { IsPrimary: true, IsSuspended: false, HasData: true } };

    /// <summary>What a node wants this long after it saw its lease expire (rule 6).</summary>
    public static ReplicaIntent IntentAfterExpiry(TimeSpan elapsed) =>
        elapsed > KillWait ? ReplicaIntent.Abandon : ReplicaIntent.Release;

    /// <summary>Whether the plan depends on <see cref="ReplicaFacts.Evidence"/>.</summary>
    public static bool NeedsEvidence(ReplicaFacts facts) =>
        facts.Own.State != ReplicaState.Failed
        && (
            facts.Drbd is null
            || !facts.Disk.HasAdmitted(facts.Own)
            || (facts.Disk.HasEvidence && Next(facts)?.Record is not null)
        );

    private static ReplicaPlan? Decide(ReplicaFacts facts) =>
        facts.Drbd is not { } drbd ? Attach(facts)
        : (drbd.IsPrimary || drbd.IsSuspended) && facts.Intent < ReplicaIntent.Keep ? Release(facts, drbd)
        : FindRollback(facts, drbd) is { } doubt ? EvidenceRules.Reject(facts, doubt)
        : Observe(facts, drbd) is { } observed ? new(observed)
        : drbd.IsPrimary ? Serve(facts, drbd)
        : Follow(facts, drbd);

    // Rules 5, 9 and 11.
    private static ReplicaPlan? Attach(ReplicaFacts facts)
    {
        var (disk, own, peer) = (facts.Disk, facts.Own, facts.Peer);
        if (own.State == ReplicaState.Failed)
            return null;
        var hasRestarted = own.State == ReplicaState.Current && !facts.WasDetachedIntact;
        var mayHaveMissedWrites = hasRestarted && disk.Primary is not null && peer.State >= ReplicaState.Unconfirmed;
        var unconfirmed = disk.With(own.Node, ReplicaState.Unconfirmed, facts.Now);
        if (facts.Evidence is not { } found)
            return mayHaveMissedWrites ? new(unconfirmed) : null;
        if (EvidenceRules.DoubtOf(facts, found) is { } doubt)
            return EvidenceRules.Reject(facts, doubt);

        if (hasRestarted && peer.State == ReplicaState.Outdated && disk.Primary == own.Node && !found.IsAhead)
            disk = unconfirmed
                .With(peer.Node, peer with { Mark = null })
                .With(peer.Node, ReplicaState.Unconfirmed, facts.Now);
        else if (mayHaveMissedWrites)
            disk = unconfirmed;
        disk = EvidenceRules.Admit(facts, disk, found);
        return disk.HasEvidence && own.State == ReplicaState.Unconfirmed && !found.IsConsistent
            ? new(disk, DrbdStep.Invalidate, DrbdStep.Attach)
            : new(disk, DrbdStep.Attach);
    }

    // A virtual machine that is reverted with its memory never attaches its copy again.
    private static CopyDoubt? FindRollback(ReplicaFacts facts, DrbdState drbd) =>
        facts is { Own.State: ReplicaState.Current, Evidence: { } found }
        && drbd is { IsPrimary: false, IsPeerPrimary: false, IsSuspended: false, Disk: >= DrbdDisk.Consistent }
            ? EvidenceRules.DoubtOf(facts, found)
            : null;

    // Rule 6.
    private static ReplicaPlan? Release(ReplicaFacts facts, DrbdState drbd) =>
        !drbd.IsSuspended ? ReplicaPlan.Do(DrbdStep.Demote)
        : facts.Intent != ReplicaIntent.Abandon ? null
        : ReplicaPlan.Do(drbd.Link == DrbdLink.StandAlone ? DrbdStep.Abort : DrbdStep.Disconnect);

    // Rules 3 and 4: records what a connection shows.
    private static DiskRecord? Observe(ReplicaFacts facts, DrbdState drbd)
    {
        var (disk, own, peer, now) = (facts.Disk, facts.Own, facts.Peer, facts.Now);
        if (!drbd.IsConnected || peer.State == ReplicaState.Failed)
            return null;
        return (own.State, peer.State, drbd) switch
        {
            (ReplicaState.Current, _, { Disk: DrbdDisk.UpToDate, PeerDisk: DrbdDisk.Diskless }) => disk.With(
                peer.Node,
                ReplicaState.Failed,
                now
            ),
            (ReplicaState.Current, ReplicaState.Outdated, { IsPrimary: true, Disk: DrbdDisk.Diskless, HasData: true })
                when disk.HasAdmitted(peer) => disk.WithOnly(peer.Node, now).With(own.Node, ReplicaState.Failed, now),
            (ReplicaState.Current, ReplicaState.Outdated, { IsMirrored: true, OutOfSyncBytes: 0 })
                when disk.HasAdmitted(peer) => BothCurrent() with
            {
                DifferingBytes = 0,
            },
            (ReplicaState.Outdated, ReplicaState.Current, _) when ResyncRules.HasMetReadError(facts) => disk with
            {
                Pause = new(ResyncPauseCause.ReadError),
            },

            // Moved metadata marks every block, but DRBD starts no resync between equal data generations.
            (ReplicaState.Current, ReplicaState.Current, { IsMirrored: true, IsAllMarked: true })
                when disk.HasEvidence => disk.WithFullResyncFrom(drbd.IsPeerPrimary ? peer.Node : own.Node, now),
            (ReplicaState.Unconfirmed, ReplicaState.Unconfirmed, { IsMirrored: true }) => BothCurrent(),
            (>= ReplicaState.Unconfirmed, >= ReplicaState.Unconfirmed, { Link: DrbdLink.SyncSource }) =>
                disk.WithResyncFrom(own.Node, now),
            (ReplicaState.Current, ReplicaState.Current, { IsMirrored: true, IsPrimary: false })
                when disk.Primary == own.Node => BothCurrent(),
            _ => null,
        };

        DiskRecord BothCurrent() =>
            disk.With(own.Node, ReplicaState.Current, now).With(peer.Node, ReplicaState.Current, now) with
            {
                Primary =
                    drbd.IsPrimary ? own.Node
                    : drbd.IsPeerPrimary ? peer.Node
                    : null,
            };
    }

    // Rule 1.
    private static ReplicaPlan? Serve(ReplicaFacts facts, DrbdState drbd)
    {
        // An error that was passed on leaves the disk inconsistent, and DRBD would overwrite it from any peer.
        if (facts.Own.State == ReplicaState.Current && drbd.Disk == DrbdDisk.Inconsistent)
            return ReplicaPlan.Do(DrbdStep.Detach);
        if (facts.Own.State != ReplicaState.Current || drbd.Disk != DrbdDisk.UpToDate)
            return facts.Intent == ReplicaIntent.Promote
                ? Release(facts with { Intent = ReplicaIntent.Abandon }, drbd)
                : null;
        var hasLostPeer = drbd.IsSuspended || (!drbd.IsConnected && facts.Peer.State >= ReplicaState.Unconfirmed);

        // A thaw during a handshake would complete writes that no resync follows, hence the disconnection.
        var alone = facts.Disk.WithOnly(facts.Node, facts.Now) with { Primary = facts.Node };
        if (hasLostPeer || MustDisconnect(facts, drbd) || ResyncRules.HasLostAttempt(facts))
            return new(alone, DrbdStep.Disconnect, DrbdStep.Resume);
        return drbd.Link == DrbdLink.StandAlone && facts.Peer.State != ReplicaState.Failed && ResyncRules.MayRun(facts)
            ? ReplicaPlan.Do(DrbdStep.Connect)
            : null;
    }

    private static ReplicaPlan? Follow(ReplicaFacts facts, DrbdState drbd)
    {
        if (facts.Own.State == ReplicaState.Failed)
            return ReplicaPlan.Do(DrbdStep.Disconnect, DrbdStep.Down);
        if (drbd.IsSuspended)
            return Release(facts with { Intent = ReplicaIntent.Abandon }, drbd);
        if (drbd.Disk == DrbdDisk.Diskless)
        {
            var peerWillRecordIt = drbd.HasData && facts.Peer.State == ReplicaState.Current;
            return peerWillRecordIt ? null : ReplicaPlan.Do(DrbdStep.Disconnect, DrbdStep.Down);
        }

        if (!facts.Disk.HasAdmitted(facts.Own))
            return Check(facts, drbd);
        return (facts.Own.State, drbd.Link) switch
        {
            (ReplicaState.Current, _) when drbd.Disk >= DrbdDisk.Consistent || drbd.Disk == facts.Own.ForcedState =>
                Lead(facts, drbd),
            (ReplicaState.Outdated, DrbdLink.StandAlone) => IsSourceReady()
                ? ReplicaPlan.Do(DrbdStep.ConnectDiscarding)
                : null,

            // Rule 7.
            (ReplicaState.Unconfirmed, _) when facts.Peer.State == ReplicaState.Current => null,
            (ReplicaState.Unconfirmed, DrbdLink.StandAlone) => EvidenceRules.Compare(facts),
            (ReplicaState.Unconfirmed, _) when facts.Peer.State == ReplicaState.Outdated => ReplicaPlan.Do(
                DrbdStep.Disconnect
            ),
            (ReplicaState.Current, _) when facts.Peer.State == ReplicaState.Unconfirmed => new(
                facts.Disk.With(facts.Node, ReplicaState.Unconfirmed, facts.Now)
            ),
            (_, DrbdLink.StandAlone) when facts.Peer.State >= ReplicaState.Unconfirmed => ReplicaPlan.Do(
                DrbdStep.Connect
            ),
            _ => null,
        };

        // To DRBD, two copies that have both forgotten their generations are equal. Rule 8 gives the source a new one.
        bool IsSourceReady() =>
            !facts.Disk.HasEvidence
            || (facts.Peer.State == ReplicaState.Current && facts.Disk.Primary == facts.Peer.Node);
    }

    // Rule 12, for a copy that is attached.
    private static ReplicaPlan? Check(ReplicaFacts facts, DrbdState drbd) =>
        facts.Own.State == ReplicaState.Unconfirmed && drbd.IsConnected ? null
        : drbd.Link != DrbdLink.StandAlone ? ReplicaPlan.Do(DrbdStep.Disconnect)
        : facts.Evidence is not { } found ? null
        : EvidenceRules.DoubtOf(facts, found) is { } doubt ? EvidenceRules.Reject(facts, doubt)
        : new(EvidenceRules.Admit(facts, facts.Disk, found));

    // Rules 2 and 8, for a current secondary.
    private static ReplicaPlan? Lead(ReplicaFacts facts, DrbdState drbd)
    {
        var (disk, peer, isStarting) = (facts.Disk, facts.Peer.State, facts.Intent == ReplicaIntent.Promote);
        if (drbd.Link != DrbdLink.StandAlone)
        {
            if (ResyncRules.HasLostAttempt(facts))
                return new(disk, DrbdStep.Disconnect);
            if (peer == ReplicaState.Unconfirmed || MustDisconnect(facts, drbd))
                return ReplicaPlan.Do(DrbdStep.Disconnect);
            return !isStarting ? null
                : drbd is { IsConnected: true, IsPeerPrimary: false }
                    ? new(disk with { Primary = facts.Node }, DrbdStep.Promote)
                : ReplicaPlan.Do(DrbdStep.Disconnect);
        }

        var alone = disk.WithOnly(facts.Node, facts.Now) with { Primary = facts.Node };
        var promote = drbd.Disk >= DrbdDisk.Consistent ? DrbdStep.PromoteAlone : DrbdStep.PromoteForced;
        if (isStarting)
            return new(alone, promote);
        if (peer == ReplicaState.Current && disk.Primary != facts.Node)
            return ReplicaPlan.Do(DrbdStep.Connect);
        return peer == ReplicaState.Failed || (peer == ReplicaState.Current && facts.PeerOwnsRole) ? null
            : ResyncRules.MayRun(facts with { Disk = alone }) ? new(alone, promote, DrbdStep.Connect, DrbdStep.Demote)
            : peer == ReplicaState.Outdated ? null
            : new(alone, promote, DrbdStep.Demote);
    }

    // DRBD copies the blocks that a comparison has marked only after the next handshake.
    private static bool MustDisconnect(ReplicaFacts facts, DrbdState drbd) =>
        facts.Peer.State == ReplicaState.Outdated
        && drbd.Link != DrbdLink.StandAlone
        && (
            drbd is { IsMirrored: true, OutOfSyncBytes: > 0 }
            || !ResyncRules.MayRun(facts)
            || (facts.Disk.HasEvidence && !drbd.IsConnected && facts.Disk.Primary != facts.Node)
        );
}
