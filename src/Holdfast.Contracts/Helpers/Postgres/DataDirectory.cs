using System.Collections.Immutable;
using Holdfast.Cluster.Replication;

namespace Holdfast.Contracts.Helpers.Postgres;

public enum DataDirectoryState
{
    /// <summary>It is missing or empty.</summary>
    Empty,

    /// <summary>It holds files that are not this member's. Only adoption may touch it.</summary>
    Foreign,

    /// <summary>A step was interrupted. It cannot be started; repeat that step or clone.</summary>
    Interrupted,

    Ready,
}

/// <summary>What a member's data directory holds.</summary>
public sealed record DataDirectory
{
    public required DataDirectoryState State { get; init; }

    /// <summary>Gets the system identifier, if it is ready.</summary>
    public string? SystemId { get; init; }

    /// <summary>Gets the <see cref="DataCopy.Id"/>, if it is ready.</summary>
    public string? CopyId { get; init; }

    /// <summary>Gets its major version, if it is ready.</summary>
    public int? Major { get; init; }

    /// <summary>Gets the copies that an upgrade or a rollback set aside, newest first.</summary>
    public ImmutableArray<KeptCopy> Kept { get; init; } = [];

    /// <summary>Gets whether it was initialized, adopted or restored here, and not copied from another member.</summary>
    public bool IsOriginal { get; init; }

    /// <summary>Gets the highest timeline that it knows of. A promotion needs a higher one.</summary>
    public int NewestTimeline { get; init; }

    /// <summary>Gets why it is foreign, interrupted, or ready but damaged, with the next step.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets the directories of WAL that was set aside, newest first.</summary>
    public ImmutableArray<DivergedWal> Diverged { get; init; } = [];

    /// <summary>Gets what the step changed, removed or warns of, as sentences for the event log.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];
}
