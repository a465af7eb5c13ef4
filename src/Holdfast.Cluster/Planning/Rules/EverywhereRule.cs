using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Removes a role that runs everywhere, is replicated or is a shared volume once nobody owns any instance of it.</summary>
internal static class EverywhereRule
{
    public static void Apply(PlanDraft draft)
    {
        foreach (var declared in draft.Declared.Where(role => role.Value is { Deleting: true } and ({ Mode: RoleMode.Everywhere } or { Replication: not null } or { Volume: not null })).TakeWhile(_ => !draft.IsFull))
        {
            var name = declared.Value.Name;
            if (draft.View.Placements.Values.Any(placement => placement.Value.Role.Role == name && !placement.Value.IsFree)) continue;

            // The role's own placement must first forget its failures.
            if (declared.Value.Mode != RoleMode.Everywhere && draft.View.PlacementOf(name) is { Phase: PlacementPhase.Failed } or { Failures.IsEmpty: false } or { Target: not null }) continue;

            var own = draft.View.Placements.TryGetValue(name, out var placed) ? placed.Revision : 0;
            draft.Add(new PlanStep.RemoveRole(name, declared.Revision, own, Because.Of("delete", $"{name} is being deleted and has stopped on all nodes."))
            {
                Members = [.. draft.View.ReportsOf(name).Select(member => member.Node)],
            });
        }
    }
}
