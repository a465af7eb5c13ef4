namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>What a node has read from the devices of its copy, bypassing DRBD.</summary>
/// <param name="Uuid">The file system's UUID; null if there is no file system.</param>
/// <param name="Journal">Null if there is no journal, or it cannot be read.</param>
/// <param name="IsConsistent">Whether DRBD's metadata shows no unfinished resync to this copy.</param>
/// <param name="IsAhead">Whether it has a data generation that no finished resync has given to the peer.</param>
public sealed record CopyEvidence(string? Uuid, JournalMark? Journal, bool IsConsistent, bool IsAhead)
{
    /// <summary>Gets whether its generations were erased, so that DRBD would overwrite it from any peer.</summary>
    public bool HasForgotten { get; init; }
}
