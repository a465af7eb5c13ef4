using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Cluster.Planning;

/// <summary>The single node failures that would block the writes of a replicated database.</summary>
public static class WriteRisks
{
    /// <summary>Each database whose writes are not blocked yet, with the members whose failure would block them.</summary>
    public static ILookup<RoleName, NodeName> Find(ClusterView view, Observations seen)
    {
        var blocked = ReplicationForecast.Blocked(view);
        var members = view.Replicated()
            .SelectMany(role => role.PossibleOwners.Where(node => view.IsRunning(role.Name.On(node))));
        return (
            from node in members.Distinct()
            where view.Nodes.GetValueOrDefault(node).Value is { Intent: not Nodes.NodeIntent.Evicted }
            from role in WhatIf.NodesLost(view, seen, node).WritesBlocked.Except(blocked)
            select (Role: role, Node: node)
        ).ToLookup(risk => risk.Role, risk => risk.Node);
    }
}
