using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Nodes;

/// <summary>One node's result for the ping targets of one role.</summary>
/// <param name="Role">The role.</param>
/// <param name="Unreached">The targets that do not answer, as they were declared.</param>
/// <param name="Outranked">Whether another node has reached more of them for long enough to move the role.</param>
public sealed record RoleReachability(RoleName Role, ImmutableArray<string> Unreached, bool Outranked);

/// <summary>A node's ping results: key <c>reachability/{node}</c>, written only when they change (ADR 103).</summary>
/// <param name="Incarnation">The incarnation that measured them. They count only while its lease is live.</param>
/// <param name="Roles">The roles that the node could own and whose targets it has all measured.</param>
public sealed record NodeReachability(long Incarnation, ImmutableArray<RoleReachability> Roles)
{
    /// <summary>Gets the version of this record's format.</summary>
    public int Version { get; init; } = 1;
}
