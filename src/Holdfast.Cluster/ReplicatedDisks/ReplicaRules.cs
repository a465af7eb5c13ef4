namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Decides what a node does with its copy of a replicated disk. The README has the numbered rules.</summary>
public static class ReplicaRules
{
    /// <summary>Longer than any profile's kill time, so that the leash has killed the role's processes.</summary>
    private static readonly TimeSpan KillWait = TimeSpan.FromSeconds(1);

    /// <summary>Returns null if there is nothing to do now.</summary>
    public static ReplicaPlan? Next(ReplicaFacts facts) =>
        facts.Drbd is not { } drbd ? Attach(facts)
        : (drbd.IsPrimary || drbd.IsSuspended) && facts.Intent < ReplicaIntent.Keep ? Release(facts, drbd)
        : Observe(facts, drbd) is { } observed ? new(observed)
        : drbd.IsPrimary ? Serve(facts, drbd)
        : Follow(facts, drbd);

    /// <summary>Whether the disk may be mounted.</summary>
    public static bool IsPromoted(ReplicaFacts facts) =>
        facts is { Own.State: ReplicaState.Current, Drbd: { IsPrimary: true, IsSuspended: false, HasData: true } };

    /// <summary>What a node wants this long after it saw its lease expire (rule 6).</summary>
    public static ReplicaIntent IntentAfterExpiry(TimeSpan elapsed) =>
        elapsed > KillWait ? ReplicaIntent.Abandon : ReplicaIntent.Release;

    /// <summary>Whether the plan depends on <see cref="ReplicaFacts.IsAhead"/>.</summary>
    public static bool NeedsMetadata(ReplicaFacts facts) =>
        facts is { Drbd: null, Own.State: ReplicaState.Current, Peer.State: ReplicaState.Outdated }
        && facts.Disk.Primary == facts.Node
        && !facts.WasDetachedIntact;

    // Rules 5 and 9.
    private static ReplicaPlan? Attach(ReplicaFacts facts)
    {
        if (facts.Own.State == ReplicaState.Failed)
            return null;
        var unconfirmed = facts.Disk.With(facts.Node, ReplicaState.Unconfirmed, facts.Now);
        if (NeedsMetadata(facts) && !facts.IsAhead)
            return new(unconfirmed.With(facts.Peer.Node, ReplicaState.Unconfirmed, facts.Now), DrbdStep.Attach);
        var mayHaveMissedWrites =
            facts is { Own.State: ReplicaState.Current, Disk.Primary: not null, WasDetachedIntact: false }
            && facts.Peer.State >= ReplicaState.Unconfirmed;
        return new(mayHaveMissedWrites ? unconfirmed : facts.Disk, DrbdStep.Attach);
    }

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
            (
                ReplicaState.Current,
                ReplicaState.Outdated,
                { IsPrimary: true, Disk: DrbdDisk.Diskless, HasData: true }
            ) => disk.WithOnly(peer.Node, now).With(own.Node, ReplicaState.Failed, now),
            (ReplicaState.Current, ReplicaState.Outdated, { IsMirrored: true, OutOfSyncBytes: 0 }) => BothCurrent() with
            {
                DifferingBytes = 0,
            },
            (ReplicaState.Unconfirmed, ReplicaState.Unconfirmed, { IsMirrored: true }) => BothCurrent(),
            (>= ReplicaState.Unconfirmed, >= ReplicaState.Unconfirmed, { Link: DrbdLink.SyncSource }) => disk.WithOnly(
                own.Node,
                now
            ),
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
        if (facts.Own.State != ReplicaState.Current || drbd.Disk != DrbdDisk.UpToDate)
            return facts.Intent == ReplicaIntent.Promote
                ? Release(facts with { Intent = ReplicaIntent.Abandon }, drbd)
                : null;
        var hasLostPeer = drbd.IsSuspended || (!drbd.IsConnected && facts.Peer.State >= ReplicaState.Unconfirmed);

        // A thaw during a handshake would complete writes that no resync follows, hence the disconnection.
        if (hasLostPeer || NeedsResync(facts, drbd))
            return new(facts.Disk.WithOnly(facts.Node, facts.Now), DrbdStep.Disconnect, DrbdStep.Resume);
        return drbd.Link == DrbdLink.StandAlone && facts.Peer.State != ReplicaState.Failed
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

        return (facts.Own.State, drbd.Link) switch
        {
            (ReplicaState.Current, _) when drbd.Disk >= DrbdDisk.Consistent => Lead(facts, drbd),
            (ReplicaState.Outdated, DrbdLink.StandAlone) => ReplicaPlan.Do(DrbdStep.ConnectDiscarding),

            // Rule 7.
            (ReplicaState.Unconfirmed, _) when facts.Peer.State == ReplicaState.Current => null,
            (ReplicaState.Current, _) when facts.Peer.State == ReplicaState.Unconfirmed => new(
                facts.Disk.With(facts.Node, ReplicaState.Unconfirmed, facts.Now)
            ),
            (_, DrbdLink.StandAlone) when facts.Peer.State >= ReplicaState.Unconfirmed => ReplicaPlan.Do(
                DrbdStep.Connect
            ),
            _ => null,
        };
    }

    // Rules 2 and 8, for a current secondary.
    private static ReplicaPlan? Lead(ReplicaFacts facts, DrbdState drbd)
    {
        var (disk, peer, isStarting) = (facts.Disk, facts.Peer.State, facts.Intent == ReplicaIntent.Promote);
        if (drbd.Link != DrbdLink.StandAlone)
        {
            if (peer == ReplicaState.Unconfirmed || NeedsResync(facts, drbd))
                return ReplicaPlan.Do(DrbdStep.Disconnect);
            return !isStarting ? null
                : drbd is { IsConnected: true, IsPeerPrimary: false }
                    ? new(disk with { Primary = facts.Node }, DrbdStep.Promote)
                : ReplicaPlan.Do(DrbdStep.Disconnect);
        }

        var alone = disk.WithOnly(facts.Node, facts.Now) with { Primary = facts.Node };
        if (isStarting)
            return new(alone, DrbdStep.PromoteAlone);
        if (peer == ReplicaState.Current && disk.Primary != facts.Node)
            return ReplicaPlan.Do(DrbdStep.Connect);
        return peer == ReplicaState.Failed || (peer == ReplicaState.Current && facts.PeerOwnsRole)
            ? null
            : new(alone, DrbdStep.PromoteAlone, DrbdStep.Connect, DrbdStep.Demote);
    }

    // DRBD copies the blocks that a comparison has marked only after the next handshake.
    private static bool NeedsResync(ReplicaFacts facts, DrbdState drbd) =>
        facts.Peer.State == ReplicaState.Outdated && drbd is { IsMirrored: true, OutOfSyncBytes: > 0 };
}
