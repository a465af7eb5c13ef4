using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>
/// What happens to a role whose owner holds its lease: at most it is asked to release. Only the owner can finish that
/// (leases rule 10). The first rule that applies decides. Thousands of roles only pass by here, so what asks whether a rule applies has no lambda: what that captures would be allocated for each of them.
/// </summary>
internal static class OwnedRoleRules
{
    public const string SchedulerStopped = "scheduler-stopped";

    public static void Apply(PlanDraft draft, RoleState role)
    {
        if (role is { IsWantedOnline: true, HasResult: false, IsOfClient: false }) draft.Tiers.OnItsWay(role);
        if (role.Placement.Value is not { Phase: PlacementPhase.Assigned, Owner: { } owner } placement) return;

        _ = TryStop(draft, role, placement)
            || TryGiveUp(draft, role, placement, owner)
            || StalledPrimaryRule.TryApply(draft, role, placement, owner)
            || VolumeRule.TryLeave(draft, role, placement, owner)
            || TryKeepMember(draft, role, owner)
            || LiveMigrationRule.TryApply(draft, role, placement, owner)
            || SwitchoverBackoff.Applies(draft, role)
            || TryMoveAway(draft, role, placement, owner)
            || ReachabilityRule.TryApply(draft, role, owner)
            || NodeHealthRule.TryApply(draft, role, owner)
            || AffinityRule.TryApply(draft, role, owner)
            || RollingRestartRule.TryApply(draft, role, placement, owner)
            || StandbyOfRule.TryApply(draft, role, placement, owner)
            || FailbackRule.TryApply(draft, role, placement, owner);
    }

    private static bool TryStop(PlanDraft draft, RoleState role, Placement placement)
    {
        if (role.IsWantedOnline) return false;
        if (VolumeRule.IsInUse(draft.View, role)) return true;

        var why = role.SpecRevision == 0 ? "it is no longer configured" : role.Spec.Deleting ? "it is being deleted"
            : role.IsBound && draft.Judgement[placement.Owner!.Value].Record?.Intent == NodeIntent.Draining ? $"{placement.Owner} is being drained"
            : role is { IsInstance: true, Spec.Volume: not null } ? $"the volume {draft.View.WhyExcluded(role.Name.Role, placement.Owner!.Value) ?? "is not mounted on an evicted node"}" : "a stop was requested";
        draft.Place(role, placement.Releasing(ChangeKind.Stop), Because.Of("stop", $"{role.Name} is taken offline: {why}."));
        return true;
    }

    private static bool TryGiveUp(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        if (role.Status is not { GivenUp: true } status) return false;

        var recent = FailureBudget.Recent(role.Spec, placement, draft.Wall).Add(new(owner, draft.Wall));
        var because = Because.Of("resource-failure", $"{role.Name} failed on {owner}: {status.Reason}",
            $"failure {recent.Length} within {role.Spec.Failovers.Period.Spoken()}, {role.Spec.Failovers.Count} allowed");
        draft.Place(role, placement.Releasing(ChangeKind.ResourceFailure) with { Failures = recent }, because);
        draft.Loads.Remove(role);
        return true;
    }

    private static bool TryKeepMember(PlanDraft draft, RoleState role, NodeName owner)
    {
        if (role is not { IsInstance: true, Spec.Replication: not null }) return false;

        var declared = draft.View.Roles[role.Name.Role].Value;
        if (draft.View.IsLeaving(declared, owner) && MemberInstances.WhyNeeded(draft.View, declared, owner) is { } why)
            draft.Wait(role, Because.Of("member-needed", $"The database of {declared.Name} keeps running on {owner}: {why}."));
        return true;
    }

    private static bool TryMoveAway(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        var draining = draft.Judgement[owner].Record?.Intent == NodeIntent.Draining;
        var stop = role.Spec.IsJobOnly() ? draft.Judgement[owner].SchedulerStop : null;
        if (!draining && stop is null && CandidateRanking.IsPossible(role.Spec, owner)) return false;

        MoveAway(draft, role, placement, owner, draining, stop);
        return true;
    }

    private static void MoveAway(PlanDraft draft, RoleState role, Placement placement, NodeName owner, bool draining, SchedulerStop? stop)
    {
        var (kind, rule, why) = draining ? (ChangeKind.Drain, "drain", $"{owner} is being drained")
            : stop is not null ? (ChangeKind.PlannedMove, SchedulerStopped, stop.Sentence) : (ChangeKind.PlannedMove, "owner-not-possible", $"{owner} is no longer a possible owner");
        var candidates = draft.Candidates(role);
        if (candidates.FirstOrDefault(c => c.Eligible && c.Node != owner) is not { } next)
        {
            // A job has nothing to do here without the role that it goes with, and must not keep the node from becoming empty: it comes back where that does.
            if (role.Spec.IsJobOnly() && draft.Relations.FindNowhere(role.Spec) is { } nowhere)
            {
                draft.Place(role, placement.Releasing(kind), Because.Of(rule, $"{role.Name} leaves {owner} because {why}, and waits for colocated role {nowhere}."));
                draft.Loads.Remove(role);
                return;
            }

            draft.Wait(role, Because.Of(rule, $"{role.Name} stays on {owner} although {why}: no other node is eligible.", CandidateRanking.Evidence(candidates)));
            return;
        }

        if (role.HasLiveGuest())
        {
            // Another target gets its turn after a failure.
            var failed = placement.Migration is { Stage: MigrationStage.Failed } last ? last.Target : owner;
            var target = candidates.FirstOrDefault(c => c.Eligible && c.Node != owner && c.Node != failed) ?? next;
            draft.Place(role, role.MovingTo(target, kind), Because.Of(rule, $"{role.Name} moves from {owner} to {target.Node} because {why}.", $"{target}"));
            draft.Loads.Put(role, target.Node);
            return;
        }

        draft.Place(role, placement.Releasing(kind), Because.Of(rule, $"{role.Name} leaves {owner} because {why}.", $"{next}"));
        draft.Loads.Remove(role);
    }
}
