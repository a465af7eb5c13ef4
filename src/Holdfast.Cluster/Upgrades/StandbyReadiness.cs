using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Upgrades;

/// <summary>A node is up before its database members stream again. Until they do, the next member must not stop.</summary>
public static class StandbyReadiness
{
    /// <summary>The database members and disk copies that are not ready to replace a node, as clauses.</summary>
    public static IEnumerable<string> Pending(ClusterView view, NodeName next) =>
        PendingMembers(view, next).Concat(PendingCopies(view, next));

    private static IEnumerable<string> PendingCopies(ClusterView view, NodeName next) =>
        from disk in view.DisksOnlyOn(next)
        let peer = disk.PeerOf(next)
        where peer.State != ReplicaState.Failed && view.IsThere(peer.Node)
        select $"the copy of disk {disk.Name} on {peer.Node} is not current";

    private static IEnumerable<string> PendingMembers(ClusterView view, NodeName next) =>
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
