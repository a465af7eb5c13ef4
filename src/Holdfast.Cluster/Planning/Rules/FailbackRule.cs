using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Takes a role back to a more preferred owner: at once, inside its daily window, when nobody uses it, or when somebody says so.</summary>
internal static class FailbackRule
{
    public static bool TryApply(PlanDraft draft, RoleState role, Placement placement, NodeName owner) =>
        !role.Spec.PreferredOwners.IsEmpty && CandidateRanking.PreferenceOf(role.Spec, owner) is > 0 and var standing
        && CanMoveFreely(draft, role, placement, owner) && IsOpen(draft, role) && role.IsOnline && TryGoBack(draft, role, placement, owner, standing);

    private static bool TryGoBack(PlanDraft draft, RoleState role, Placement placement, NodeName owner, int standing)
    {
        var recent = FailureBudget.Recent(role.Spec, placement, draft.Wall);
        var better = draft.Candidates(role)
            .Where(c => c.Eligible && draft.Judgement[c.Node].IsWell && CandidateRanking.PreferenceOf(role.Spec, c.Node) < standing && FailureBudget.On(recent, c.Node) == 0 && c.ReachesAll)
            .MinBy(c => CandidateRanking.PreferenceOf(role.Spec, c.Node));
        if (better is null) return false;
        if (role.Spec.Failback.Policy == FailbackPolicy.Ask)
        {
            draft.Ask(role, Because.Of("failback-ask",
                $"{role.Name} can fail back to {better.Node}, which is preferred over {owner}. To accept: holdfast role failback {role.Name} (to decline: holdfast role failback {role.Name} --no)", $"{better}"));
            return false;
        }

        draft.Place(role, role.MovingTo(better, ChangeKind.Failback),
            Because.Of("failback", $"{role.Name} fails back to {better.Node}, which is preferred over {owner}.", $"{better}"),
            judgedLedger: IsBetweenRuns(role) ? draft.View.Ledgers.GetValueOrDefault(role.Name).Revision : null);
        draft.Loads.Put(role, better.Node);
        return true;
    }

    /// <summary>Whether a role may be moved only to make things better: not against somebody's wish, and not off a paused node.</summary>
    public static bool CanMoveFreely(PlanDraft draft, RoleState role, Placement placement, NodeName owner) =>
        role.Spec.Failback.Policy != FailbackPolicy.Never
        && !IsPinned(placement)
        && draft.Judgement[owner].Record?.Intent == NodeIntent.Active;

    /// <summary>Whether it was moved by hand, which holds until its owner changes for another reason. Stopping a scheduler chooses no node.</summary>
    public static bool IsPinned(Placement placement) =>
        placement.Kind == ChangeKind.PlannedMove && placement.History is not [{ Phase: PlacementPhase.Assigned }, { Because.Rule: OwnedRoleRules.SchedulerStopped }, ..];

    /// <summary>Whether a job fails back only while it has no run. A run that begins first then prevents the move.</summary>
    public static bool IsBetweenRuns(RoleState role) => role.Spec.Failback.Policy == FailbackPolicy.WhenIdle && role.Spec.IsJobOnly();

    private static bool IsOpen(PlanDraft draft, RoleState role)
    {
        var failback = role.Spec.Failback;
        if (failback.Policy is FailbackPolicy.AtOnce or FailbackPolicy.Ask) return true;
        if (IsBetweenRuns(role)) return draft.View.Ledgers.GetValueOrDefault(role.Name).Value?.Open is null;
        if (failback.Policy == FailbackPolicy.WhenIdle) return role.Status is { Idle: true };
        if (failback is not { From: { } from, To: { } to }) return false;

        var now = TimeOnly.FromTimeSpan(draft.Wall.UtcDateTime.TimeOfDay);
        var open = now.IsBetween(from, to); // Half open, and over midnight when it ends before it starts.
        draft.LookAgainIn((open ? to : from) - now);
        return open;
    }
}
