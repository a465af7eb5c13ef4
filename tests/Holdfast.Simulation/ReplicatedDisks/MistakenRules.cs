using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Simulation.ReplicatedDisks;

/// <summary>The product's rules, with one of them removed.</summary>
internal static class MistakenRules
{
    public static ReplicaPlan? Next(ReplicaFacts facts, DiskMistake mistake)
    {
        var plan = ReplicaRules.Next(
            (mistake, facts) switch
            {
                (DiskMistake.PromoteOutdatedCopy, { Intent: ReplicaIntent.Promote }) => facts with
                {
                    Disk = facts.Disk.With(facts.Node, ReplicaState.Current, default),
                },
                (DiskMistake.TrustRestartedCopy, _) => facts with { WasDetachedIntact = true },
                (DiskMistake.TrustCopyThatIsNotAhead, { Evidence: { } found }) => facts with
                {
                    Evidence = found with { IsAhead = true },
                },
                (DiskMistake.IgnoreJournal, { Evidence: { } found }) => facts with
                {
                    Evidence = found with { Journal = new(0, 0) },
                },
                (DiskMistake.ConnectUncheckedCopy, { Drbd: not null, Disk.HasEvidence: true }) => facts with
                {
                    Disk = facts.Disk with
                    {
                        Copies = [.. facts.Disk.Copies.Select(copy => copy with { IsChecked = true })],
                    },
                },
                (DiskMistake.CompareOnlyWithCheckpoint, _) => facts with
                {
                    Disk = facts.Disk with
                    {
                        Copies = [.. facts.Disk.Copies.Select(copy => copy with { Found = null })],
                    },
                },
                (DiskMistake.AbortBeforeKill, { Intent: ReplicaIntent.Release }) => facts with
                {
                    Intent = ReplicaIntent.Abandon,
                },
                (DiskMistake.CurrentDuringResync, { Drbd.Link: DrbdLink.SyncSource })
                or (DiskMistake.IgnoreFailedDisk, { Drbd.PeerDisk: DrbdDisk.Diskless }) => facts with
                {
                    Drbd = facts.Drbd with { Link = DrbdLink.Connected, PeerDisk = DrbdDisk.UpToDate },
                },
                _ => facts,
            }
        );
        return (mistake, plan) switch
        {
            (DiskMistake.ResumeWithoutCommit, { Steps: [.., DrbdStep.Resume] }) => plan with { Record = null },
            (DiskMistake.SkipUnchangedCommit, { Record: { } next, Steps: [.., DrbdStep.Resume] })
                when next.Copies.SequenceEqual(facts.Disk.Copies) => plan with
            {
                Record = null,
            },
            (DiskMistake.TakeOverWithoutOutdating, { Steps: [DrbdStep.PromoteAlone] }) => plan with
            {
                Record = facts.Disk with { Primary = facts.Node },
            },
            (DiskMistake.ConnectWithoutNewGeneration, { Steps: [DrbdStep.PromoteAlone, _, _] }) => plan with
            {
                Steps = [DrbdStep.Connect],
            },
            (DiskMistake.ConnectUnconfirmedCopy, null)
                when facts is { Own.State: ReplicaState.Unconfirmed, Drbd.Link: DrbdLink.StandAlone } => ReplicaPlan.Do(
                DrbdStep.Connect
            ),
            _ => plan,
        };
    }
}
