using System.Collections.Immutable;

namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>What a node does next with its copy.</summary>
/// <param name="Record">
/// Must be committed before the steps, on condition that the record and the role's placement have not changed. It is
/// written even if it is the same, because that defeats an earlier commit whose outcome is unknown.
/// </param>
public sealed record ReplicaPlan(DiskRecord? Record, params ImmutableArray<DrbdStep> Steps)
{
    public static ReplicaPlan Do(params ImmutableArray<DrbdStep> steps) => new(null, steps);
}
