using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Takes a role off a node on which something runs out, while that node can still let it go; only to one that is well.</summary>
internal static class NodeHealthRule
{
    public static bool TryApply(PlanDraft draft, RoleState role, NodeName owner) =>
        !role.IsBound && draft.Judgement[owner].Problem is { } problem && TryLeave(draft, role, owner, problem);

    private static bool TryLeave(PlanDraft draft, RoleState role, NodeName owner, string problem)
    {
        var unreached = draft.View.PingResultOf(owner, role.Name)?.Unreached.Length ?? 0; // It would only come back from a node that reaches less.
        if (draft.Candidates(role).FirstOrDefault(c => c.Eligible && c.Node != owner && draft.Judgement[c.Node].IsWell && (c.Unreached ?? 0) <= unreached) is not { } next) return false;

        draft.Place(role, role.MovingTo(next, ChangeKind.NodeUnhealthy),
            Because.Of("node-unhealthy", $"{role.Name} moves from {owner} to {next.Node} because {owner} {problem}.", $"{next}"));
        draft.Loads.Put(role, next.Node);
        return true;
    }
}
