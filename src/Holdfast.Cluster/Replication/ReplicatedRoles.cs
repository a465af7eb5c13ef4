using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// A replicated role is planned as the role itself, whose owner is the primary, and one instance <c>role@node</c> for each
/// member, which runs that member's server.
/// </summary>
public static class ReplicatedRoles
{
    /// <summary>The replicated roles, except those being deleted.</summary>
    public static IEnumerable<RoleSpec> Replicated(this ClusterView view) =>
        view.Roles.Values.Select(role => role.Value).Where(role => role is { Replication: not null, Deleting: false });

    public static ReplicationRecord? ReplicationOf(this ClusterView view, RoleName role) =>
        view.Replications.GetValueOrDefault(role.Role).Value;

    /// <summary>A member's last report, from whichever incarnation.</summary>
    public static MemberReport? ReportOf(this ClusterView view, RoleName role, NodeName node) =>
        view.Members.GetValueOrDefault(role.Role.On(node)).Value;
}
