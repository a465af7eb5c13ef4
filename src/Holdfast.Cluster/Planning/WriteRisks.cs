using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Cluster.Planning;

/// <summary>The single node failures that would block the writes of a replicated database.</summary>
public static class WriteRisks
{
    /// <summary>Each database whose writes are not blocked yet, with the members whose failure would block them.</summary>
    public static ILookup<RoleName, NodeName> Find(ClusterView view, Observations seen)
    {
        var members = view.Replicated()
            .SelectMany(role => role.PossibleOwners.Where(node => view.IsRunning(role.Name.On(node))));
        return (
            from node in members.Distinct()
            where view.Nodes.GetValueOrDefault(node).Value is { Intent: not Nodes.NodeIntent.Evicted }
            from role in CausedBy(view, [node], WhatIf.NodesLost(view, seen, node))
            select (Role: role, Node: node)
        ).ToLookup(risk => risk.Role, risk => risk.Node);
    }

    /// <summary>The databases that a failure would block. An outcome also lists those that are blocked without it.</summary>
    public static IEnumerable<RoleName> CausedBy(
        ClusterView view,
        ImmutableArray<NodeName> lost,
        WhatIfOutcome outcome
    ) =>
        outcome
            .WritesBlocked.Except(ReplicationForecast.Blocked(view))
            .Where(role => lost.Any(node => view.IsRunning(role.On(node))));
}
