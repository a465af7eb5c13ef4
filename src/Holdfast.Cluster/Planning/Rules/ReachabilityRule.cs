using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Moves a role to a node that reaches more of its ping targets. A target that nobody reaches moves nothing.</summary>
internal static class ReachabilityRule
{
    public static bool TryApply(PlanDraft draft, RoleState role, NodeName owner)
    {
        if (role.IsBound || draft.View.PingResultOf(owner, role.Name) is not { Outranked: true } result)
            return false;
        foreach (var next in draft.Candidates(role))
        {
            if (!next.Eligible || next.Unreached is not { } unreached || unreached >= result.Unreached.Length)
                continue;
            var sentence = $"{role.Name} moves from {owner} to {next.Node} because {owner} {result.Describe()}.";
            draft.Place(
                role,
                role.MovingTo(next, ChangeKind.NodeUnhealthy),
                Because.Of("unreachable", sentence, $"{next}")
            );
            draft.Loads.Put(role, next.Node);
            return true;
        }

        return false;
    }
}
