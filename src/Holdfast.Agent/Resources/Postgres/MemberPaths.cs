using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>Tells a rebuild where the members of a replicated database keep their data.</summary>
public static class MemberPaths
{
    /// <summary>Returns null if the role has no database.</summary>
    public static string? DataOf(RoleSpec role, NodeName node) => PostgresSettings.Find(role)?.DataOn(node);
}
