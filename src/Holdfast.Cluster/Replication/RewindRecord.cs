using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Replication;

/// <summary>The last request to return a database to an earlier point: key <c>rewinds/{role}</c> (ADR 146).</summary>
public sealed record RewindRecord
{
    public const int ReachedPointFormat = 5;

    /// <summary>Gets the version of this record's format.</summary>
    public int Version { get; init; } = 1;

    public required string Id { get; init; }

    /// <summary>Gets the epoch of the primary that was asked. No other primary carries it out.</summary>
    public required Epoch Epoch { get; init; }

    /// <summary>Gets that primary's timeline.</summary>
    public required int Timeline { get; init; }

    /// <summary>Gets the WAL job that saves the present state.</summary>
    public required RoleName Job { get; init; }

    /// <summary>Gets the vault and the recovery target, with the keys of a resource's <c>restore</c> map.</summary>
    public required ImmutableSortedDictionary<string, string> Source { get; init; }

    public RewindPhase Phase { get; init; }

    public CopyState? Restored { get; init; }

    /// <summary>Gets the WAL position and the time of the last commit, as the restored server reported them.</summary>
    [SinceFormat(ReachedPointFormat)]
    public string? ReachedPoint { get; init; }

    public string? Error { get; init; }

    public bool IsRunning() => Phase is not (RewindPhase.Done or RewindPhase.Failed);

    public RewindRecord Failed(string error) => this with { Phase = RewindPhase.Failed, Error = error };
}
