using System.Collections.Immutable;

namespace Holdfast.Cluster.Nodes;

/// <summary>What a node finds wrong with the units of roles: key <c>services/{node}</c> (ADR 152).</summary>
public sealed record NodeServices(ImmutableArray<ServiceProblem> Problems)
{
    public int Version { get; init; } = 1;

    public ImmutableArray<ServiceProblem> Problems { get; } = Problems.IsDefault ? [] : Problems;
}
