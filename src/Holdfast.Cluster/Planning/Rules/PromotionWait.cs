using System.Collections.Immutable;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>When a free replicated role waits, and what the administrator is told.</summary>
internal static class PromotionWait
{
    private static readonly TimeSpan LastPrimaryLimit = TimeSpan.FromSeconds(30);

    /// <summary>Returns whether the role waits.</summary>
    public static bool TryApply(
        PlanDraft draft,
        RoleState role,
        Contender? chosen,
        ImmutableArray<Contender> candidates,
        ImmutableArray<string> facts
    )
    {
        var (view, name) = (draft.View, role.Name);
        var isRestarting =
            role.Placement.Value is { Kind: ChangeKind.Restart, Target: { } target } placement
            && target == placement.Owner
            && view.IsStarting(name, target);
        if (chosen is not null && !isRestarting && !AwaitsLastPrimary(draft, role))
            return false;

        ImmutableArray<string> evidence = [.. facts, .. CandidateRanking.Evidence(candidates)];
        var record = view.ReplicationOf(name);
        var starting = role.Spec.PossibleOwners.Where(node => view.IsStarting(name, node)).ToList();
        var needsAll = record is null || PromotionRules.IsStale(view, name, record);
        if (starting.Exists(node => needsAll || record!.LosslessCopies.Any(copy => copy.Node == node)))
        {
            draft.Tiers.OnItsWay(role);
            var sentence = $"{name} waits for its database to start on {string.Join(", ", starting)}.";
            draft.Wait(role, Because.Of("members-starting", sentence, evidence));
            return true;
        }

        var options = (
            from node in role.Spec.PossibleOwners
            let copy = view.CopyOn(name, node)
            where copy is not null
            orderby view.IsDiscarded(name, node)
            select $" Promoting {node} would lose {PromotionRules.Loss(view, name, copy).Description}: "
                + $"holdfast database promote {name} --node {node} --force"
        ).ToList();
        draft.Wait(
            role,
            Because.Of("no-safe-copy", Cause(view, role, record, candidates) + string.Join(";", options), evidence)
        );
        return true;
    }

    /// <summary>After a stop, only the last primary still has the rows of unlogged tables.</summary>
    private static bool AwaitsLastPrimary(PlanDraft draft, RoleState role) =>
        role.Placement.Value.Kind == ChangeKind.Stop
        && draft.View.ReplicationOf(role.Name) is { CleanStop: not null, Primary.Node: var node }
        && draft.View.IsStarting(role.Name, node)
        && draft.IsWithin(LastPrimaryLimit, draft.View.PlacementOf(role.Name.On(node))?.History.FirstOrDefault()?.At);

    private static string Cause(
        ClusterView view,
        RoleState role,
        ReplicationRecord? record,
        ImmutableArray<Contender> candidates
    )
    {
        if (DataProblems.OfDatabase(view, role.Name) is { } lost)
            return $"{lost.Message} {lost.Hint}";

        var members = candidates.Where(one => role.Spec.PossibleOwners.Contains(one.Node));
        if ((record is null ? "has no primary yet" : PromotionRules.WhyStale(view, role.Name, record)) is { } why)
            return $"{role.Name} {why}, and all members must be compared: {string.Join("; ", members)}.";

        var safe = record!.LosslessCopies.Select(copy => copy.Node).ToList();
        return $"{role.Name} has no primary, because no copy that is known to hold every commit is available: "
            + $"{string.Join("; ", candidates.Where(one => safe.Contains(one.Node)))}.";
    }
}
