using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>Applies a role's <c>possible-owners</c>.</summary>
public static class PossibleOwners
{
    /// <summary>Whether a role names a node, or names none and the node is a member.</summary>
    public static bool MayOwn(this ClusterView view, RoleSpec role, NodeName node) =>
        role.PossibleOwners.IsEmpty
            ? view.Nodes.GetValueOrDefault(node).Value?.Kind == NodeKind.Member
            : role.PossibleOwners.Contains(node);
}
