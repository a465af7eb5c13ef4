using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Takes a role to what it must be with, or away from what it must be apart from.</summary>
internal static class AffinityRule
{
    public static bool TryApply(PlanDraft draft, RoleState role, NodeName owner)
    {
        if (draft.Relations.WhyMisplaced(role.Spec, owner) is not { } why) return false;
        Leave(draft, role, owner, why);
        return true;
    }

    private static void Leave(PlanDraft draft, RoleState role, NodeName owner, string why)
    {
        var candidates = draft.Candidates(role);
        if (candidates.FirstOrDefault(c => c.Eligible && c.Node != owner) is not { } next)
        {
            draft.Wait(role, Because.Of("affinity", $"{role.Name} stays on {owner} although {why}: no other node is eligible.", CandidateRanking.Evidence(candidates)));
            return;
        }

        draft.Place(role, role.MovingTo(next, ChangeKind.Affinity), Because.Of("affinity", $"{role.Name} moves from {owner} to {next.Node} because {why}.", $"{next}"));
        draft.Loads.Put(role, next.Node);
    }
}
