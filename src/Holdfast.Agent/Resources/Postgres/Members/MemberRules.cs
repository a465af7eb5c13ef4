using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>What a keeper does next.</summary>
internal enum MemberAction
{
    Wait,

    /// <summary>Report a problem that needs an administrator, or refuse to become the primary.</summary>
    Refuse,

    /// <summary>Stop a server that is writable without the role.</summary>
    Fence,
    Initialize,
    Adopt,
    Clone,
    Compare,
    Rejoin,

    /// <summary>Set the copy of a replaced database aside.</summary>
    Exchange,
    Upgrade,

    /// <summary>Record the copy that a rewind has restored as the primary.</summary>
    SwitchToRestored,

    /// <summary>Start as the primary, without recovery.</summary>
    Resume,
    Start,
    Restart,
    Follow,
    Promote,
    Serve,
}

/// <param name="Reason">Why, as a clause, for the steps that are reported.</param>
internal readonly record struct MemberStep(MemberAction Action, string Reason = "");

/// <summary>What a keeper knows about its own server.</summary>
internal sealed record MemberFacts(DataDirectory Directory)
{
    public bool IsRunning { get; init; }

    public ServerSample? Sample { get; init; }

    /// <summary>Gets whether the stopped server ends at the recorded shutdown record (replication rule 15).</summary>
    public bool IsResumable { get; init; }

    /// <summary>Gets whether the role's resource asks for this member to be the primary.</summary>
    public bool IsOwner { get; init; }

    /// <summary>Gets the result of the last comparison with the present primary, until it is acted on.</summary>
    public Lineage? Lineage { get; init; }

    /// <summary>Gets whether the server has failed to follow a running primary for long enough to ask why.</summary>
    public bool IsComparisonDue { get; init; }

    /// <summary>Gets whether a restart would apply a change for which the server has not been restarted yet.</summary>
    public bool NeedsRestart { get; init; }
}

/// <summary>The next step for one member, from the store and its server. Pure.</summary>
internal static class MemberRules
{
    public static MemberStep Next(MemberView view, MemberFacts facts)
    {
        var copy = facts.Directory.CopyId is { } id ? new DataCopy(view.Node, id) : null;
        if (facts.Sample is { IsPrimary: true })
        {
            // After an agent restart the keeper may run before the role's resource has been adopted.
            return !view.IsClaimedBy(copy)
                ? new(MemberAction.Fence, "it accepted writes although it does not own the role")
                : new(facts.IsOwner ? MemberAction.Serve : MemberAction.Wait);
        }

        if (!facts.IsOwner && (view.InMaintenance || view.IsStopping))
            return new(MemberAction.Wait);
        if (IsReplaced(view, facts.Directory) || IsRewound(view, facts.Directory))
            return new(MemberAction.Exchange);
        if (facts.Directory.State != DataDirectoryState.Ready)
            return facts.IsOwner ? Create(view, facts.Directory) : Obtain(view, facts.Directory);
        if (!facts.IsOwner && view.Source is not null && Repair(view, facts, copy!) is { } repair)
            return repair;
        if (facts.IsResumable)
        {
            var isUpgrading = view.Record!.Upgrade?.Phase == MajorUpgradePhase.Upgrading;
            return new(
                !facts.IsOwner ? MemberAction.Wait
                : isUpgrading ? MemberAction.Upgrade
                : view.Cluster.RewindOf(view.Role)?.Phase == RewindPhase.Switching ? MemberAction.SwitchToRestored
                : MemberAction.Resume
            );
        }

        // Clients wait for the release, and a start would compete with it for the leash.
        if (!facts.IsRunning)
            return new(view.IsReleasing ? MemberAction.Wait : MemberAction.Start);
        if (facts.Sample is null)
            return new(MemberAction.Wait, "PostgreSQL is recovering");
        if (facts.Sample.NeedsHigherLimits)
            return new(MemberAction.Restart, "it cannot replay WAL with lower limits than the primary's");
        if (facts.IsOwner)
            return new(MemberAction.Promote);
        return
            facts.NeedsRestart
            && RestartRules.Turn(view.Cluster, view.Role) == new RestartTurn(view.Node, RestartAction.RestartStandby)
            ? new(MemberAction.Restart, "it is its turn in a rolling restart")
            : new(MemberAction.Follow);
    }

    private static bool IsReplaced(MemberView view, DataDirectory directory) =>
        view.Record is { Replaced: { } replaced } record
        && !PromotionRules.IsStale(view.Cluster, view.Role, record)
        && (
            directory.State == DataDirectoryState.Empty
                ? directory.Kept.Any(copy => copy.SystemId == record.SystemId)
                : directory.SystemId == replaced.Record.SystemId
        );

    private static bool IsRewound(MemberView view, DataDirectory directory) =>
        view.Cluster.RewindOf(view.Role) is { Phase: RewindPhase.Done, Restored.Copy: var restored }
        && view.Record?.Primary == restored
        && directory.CopyId != restored.Id
        && directory.Kept.Any(copy => copy.CopyId == restored.Id)
        && !PromotionRules.IsStale(view.Cluster, view.Role, view.Record);

    private static MemberStep Create(MemberView view, DataDirectory directory)
    {
        if (PromotionRules.WhyNotCreate(view.Cluster, view.Role, view.Node) is { } refusal)
            return new(MemberAction.Refuse, $"{view.Node} {refusal}");
        if (view.Settings.Adopt is not null)
            return new(MemberAction.Adopt);
        return directory.State == DataDirectoryState.Foreign ? Refuse(directory) : new(MemberAction.Initialize);
    }

    private static MemberStep Obtain(MemberView view, DataDirectory directory)
    {
        if (directory.State == DataDirectoryState.Foreign)
        {
            var awaitsAdoption = view.Record is null && view.Settings.Adopt?.Node == view.Node;
            return awaitsAdoption ? new(MemberAction.Wait) : Refuse(directory);
        }

        if (view.Source is null)
            return new(MemberAction.Wait);
        var isEmpty = directory.State == DataDirectoryState.Empty;
        return new(MemberAction.Clone, isEmpty ? "it has no copy" : "a clone or rewind was interrupted");
    }

    private static MemberStep? Repair(MemberView view, MemberFacts facts, DataCopy copy)
    {
        var record = view.Record!;
        if (record.Discarded.Contains(copy) && !AwaitsReplacement(view, copy))
        {
            var reason = record.WasPromotedByHand(copy) ? "it was promoted by hand" : "an administrator requested it";
            return new(MemberAction.Clone, reason);
        }

        if (facts.Directory.SystemId != record.SystemId)
        {
            return new(
                MemberAction.Refuse,
                $"{view.Settings.DataOn(view.Node)} holds another database (system identifier "
                    + $"{facts.Directory.SystemId}, expected {record.SystemId}). Move it away to have this member cloned"
            );
        }

        if (facts is { IsRunning: false, Directory.Problem: { } damage })
            return new(MemberAction.Refuse, damage);

        return facts.Lineage switch
        {
            Lineage.Diverged => new(MemberAction.Rejoin, "it has WAL that the primary lacks"),
            Lineage.WalRemoved => new(MemberAction.Rejoin, "the primary no longer has the WAL that it needs"),
            Lineage.NeedsRestart => new(MemberAction.Restart, "its recovery target is not the primary's timeline"),
            _ => facts.IsComparisonDue ? new(MemberAction.Compare) : null,
        };
    }

    /// <summary>Whether the primary still requires a copy but can do without it.</summary>
    private static bool AwaitsReplacement(MemberView view, DataCopy copy) =>
        view.Record!.Synchronous.Contains(copy)
        && (
            view.Replication.OnStandbyLoss == StandbyLossPolicy.Continue
            || view.Others.Any(node =>
                view.Replication.MayBeSynchronous(node) && view.Cluster.StreamingLag(view.Role, node) is not null
            )
        );

    private static MemberStep Refuse(DataDirectory directory) =>
        new(MemberAction.Refuse, directory.Problem ?? "the data directory holds files that Holdfast did not create");
}
