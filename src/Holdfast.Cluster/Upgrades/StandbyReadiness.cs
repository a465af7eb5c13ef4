using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Upgrades;

/// <summary>A node is up before its database members stream again. Until they do, the next member must not stop.</summary>
public static class StandbyReadiness
{
    /// <summary>The other members of a node's running databases that are not ready to replace it, as clauses.</summary>
    public static IEnumerable<string> Pending(ClusterView view, NodeName next) =>
        from role in view.Replicated()
        where role.Desired == DesiredState.Online && role.PossibleOwners.Contains(next)
        let primary = view.LiveOwnerOf(role.Name)
        where primary is not null
        from node in role.PossibleOwners
        where node != next && node != primary && view.IsThere(node) && !view.IsLeaving(role, node)
        where view.CurrentReportOf(role.Name, node) is not { IsDelaying: true }
        let reason = view.WhyNotStreaming(role.Name, node)
        where reason is not null
        select $"in database {role.Name}, {node} {reason}";
}
