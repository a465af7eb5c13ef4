using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Doctor;

/// <summary>The single node failures that would stop a running replicated database or block its writes.</summary>
internal static class ReplicationRisks
{
    public static IEnumerable<(RoleName Role, string Risk)> Find(ClusterView view, Observations seen)
    {
        var running = view.Replicated().Where(role => view.PrimaryReportOf(role.Name) is not null).ToList();
        var members = running.SelectMany(role => role.PossibleOwners).Distinct();
        foreach (var node in members.Where(node => view.IsThere(node) && !IsEvicted(view, node)))
        {
            var outcome = WhatIf.NodesLost(view, seen, node);
            if (!outcome.Quorum.Holds)
                continue; // The store's own check reports it.
            foreach (var role in running.Where(role => role.PossibleOwners.Contains(node)).Select(role => role.Name))
            {
                if (outcome.Waiting.ContainsKey(role))
                    yield return (role, $"If {node} fails, {role} has no standby that can be promoted automatically.");
                else if (outcome.WritesBlocked.Contains(role))
                    yield return (role, $"If {node} fails, writes to {role} block until a standby has caught up.");
            }
        }
    }

    private static bool IsEvicted(ClusterView view, NodeName node) =>
        view.Nodes.GetValueOrDefault(node).Value is null or { Intent: NodeIntent.Evicted };
}
