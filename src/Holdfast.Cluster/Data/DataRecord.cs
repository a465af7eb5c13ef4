using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Data;

/// <summary>Which data a resource had: key <c>data/{role}/{resource}</c> (ADR 141).</summary>
public sealed record DataRecord
{
    /// <summary>Gets the version of this record's format.</summary>
    public int Version { get; init; } = 1;

    /// <summary>Gets the role, or the instance of a role that runs everywhere.</summary>
    public required RoleName Role { get; init; }

    public required ResourceName Resource { get; init; }

    public required DataKind Kind { get; init; }

    /// <summary>
    /// Gets the configured device or path. The record of a disk follows it to another device. Any other record does not
    /// apply while the resource names another path.
    /// </summary>
    public required string Location { get; init; }

    /// <summary>Gets the IDs of the data. Without any, the resource had data whose identity is not known.</summary>
    public ImmutableArray<string> Ids { get; init; } = [];

    /// <summary>Gets the nodes whose last check failed.</summary>
    public ImmutableArray<DataMismatch> Mismatches { get; init; } = [];

    /// <summary>Gets the nodes on which a job has used its vault.</summary>
    public ImmutableArray<NodeName> Nodes
    {
        get;
        init => field = value.IsDefault ? [] : value;
    } = [];

    /// <summary>Gets which volume recovery last updated this record.</summary>
    public string? Recovery { get; init; }

    /// <summary>Gets the UUID of a wrong file system that a recovery overwrote, and that its undo restores.</summary>
    public string? ForeignId { get; init; }

    /// <summary>Returns <c>role/resource</c>.</summary>
    public string Unit() => $"{Role}/{Resource}";
}
