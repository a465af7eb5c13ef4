using System.Collections.Immutable;

namespace Holdfast.Cluster.Nodes;

/// <summary>What a node observes about the services of roles: key <c>services/{node}</c> (ADR 152 and 180).</summary>
public sealed record NodeServices(ImmutableArray<ServiceProblem> Problems)
{
    public int Version { get; init; } = 1;

    public ImmutableArray<ServiceProblem> Problems { get; } = Problems.IsDefault ? [] : Problems;

    /// <summary>Gets what it has installed. It needs no record format: older builds may ignore it.</summary>
    public ImmutableArray<ServiceSetup> Setups
    {
        get;
        init => field = value.IsDefault ? [] : value;
    } = [];
}
