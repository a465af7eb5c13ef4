using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Fails a primary over whose disk completes no writes, if a synchronous standby could commit instead.</summary>
internal static class StalledPrimaryRule
{
    public static bool TryApply(PlanDraft draft, RoleState role, Placement placement, NodeName owner) =>
        role.IsReplicated
        && draft.View.CurrentReportOf(role.Name, owner) is { DiskStalled: true }
        && TryFailOver(draft, role, placement, owner);

    private static bool TryFailOver(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        var failures = FailureBudget.Recent(role.Spec, placement, draft.Wall).Add(new(owner, draft.Wall));
        var next = draft
            .Candidates(role, ChangeKind.ResourceFailure)
            .FirstOrDefault(one =>
                one is { Eligible: true, Replica.Tier: ReplicaTier.Lossless }
                && one.Node != owner
                && CouldCommit(draft.View, role.Spec, one.Node, owner)
            );
        var cause = $"the disk of {owner} completes no writes";
        if (next is null || FailureBudget.IsSpent(role.Spec, failures))
        {
            var why = next is null ? "no synchronous standby would do better" : "its failover limit is reached";
            draft.Wait(role, Because.Of("writes-stalled", $"{role.Name} stays although {cause}: {why}."));
            return false;
        }

        draft.Place(
            role,
            placement.Releasing(ChangeKind.ResourceFailure, next.Node) with
            {
                Failures = failures,
            },
            Because.Of("writes-stalled", $"{role.Name} fails over to {next.Node} because {cause}.", $"{next}")
        );
        draft.Loads.Put(role, next.Node);
        return true;
    }

    // Under 'block', the new primary needs a standby of its own.
    private static bool CouldCommit(ClusterView view, RoleSpec role, NodeName next, NodeName stalled) =>
        !role.Replication!.BlocksWithoutStandby
        || role.PossibleOwners.Any(node =>
            node != next
            && node != stalled
            && role.Replication.MayBeSynchronous(node)
            && view.CurrentReportOf(role.Name, node) is { State: MemberState.Standby, DiskStalled: false }
        );
}
