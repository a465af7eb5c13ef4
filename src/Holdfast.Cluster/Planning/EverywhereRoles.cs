using System.Diagnostics.CodeAnalysis;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Cluster.Planning;

/// <summary>
/// A role that runs everywhere is planned as one instance for each node that may own it: a role of its own with one possible owner, with its own
/// placement and epochs, so that everything that keeps a role on one node keeps an instance from running twice on its node.
/// </summary>
public static class EverywhereRoles
{
    /// <summary>Finds a role, or the instance of one.</summary>
    public static bool TryFindRole(this ClusterView view, RoleName name, [NotNullWhen(true)] out RoleSpec? role, out long revision)
    {
        (role, revision) = (null, 0);
        if (!view.Roles.TryGetValue(name.Role, out var declared)) return false;
        if (name.Node is not { } node) (role, revision) = (declared.Value, declared.Revision);
        else if (declared.Value.Replication is not null && view.Nodes.ContainsKey(node)) (role, revision) = (MemberInstances.On(view, declared.Value, node), declared.Revision);
        else if (declared.Value.Volume is not null && view.Nodes.TryGetValue(node, out var member)) (role, revision) = (MountInstances.On(view, declared.Value, member.Value), declared.Revision);
        else if (declared.Value.Mode == RoleMode.Everywhere && view.Nodes.TryGetValue(node, out var record)) (role, revision) = (InstanceOn(declared.Value, record.Value), declared.Revision);
        return role is not null;
    }

    /// <summary>Returns a role as it is planned: its instances when it runs everywhere, else itself. See also <see cref="MemberInstancesOf"/>.</summary>
    public static IEnumerable<RoleSpec> Instances(this ClusterView view, RoleSpec role) => role.Mode != RoleMode.Everywhere ? [role]
        : view.Nodes.Values.Where(node => MayRunOn(role, node.Value)).Select(node => InstanceOn(role, node.Value));

    /// <summary>Returns the instances that are planned beside a replicated role or a shared volume; none for any other role.</summary>
    public static IEnumerable<RoleSpec> MemberInstancesOf(this ClusterView view, RoleSpec role) => role.Volume is not null ? MountInstances.Of(view, role)
        : role.Replication is null ? []
        : view.Nodes.Values.Where(node => MayRunOn(role, node.Value)).Select(node => MemberInstances.On(view, role, node.Value.Name));

    private static bool MayRunOn(RoleSpec role, NodeRecord node) => node is { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted } && CandidateRanking.IsPossible(role, node.Name);

    // On a node that is being drained it has nowhere to go: it goes offline there, and comes back with the node. So it does where it may not be any more.
    private static RoleSpec InstanceOn(RoleSpec role, NodeRecord node) => role with
    {
        Name = role.Name.On(node.Name), PossibleOwners = [node.Name], PreferredOwners = [], Affinity = [], AntiAffinity = [], Failback = Failback.Never,
        Desired = node.Intent == NodeIntent.Draining || !MayRunOn(role, node) ? DesiredState.Offline : role.Desired,
    };
}
