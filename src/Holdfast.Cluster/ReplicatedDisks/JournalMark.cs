namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>How far the journal of a file system has been written. Its positions only grow.</summary>
/// <param name="Settled">A position that both copies have reached, even if the latest writes were in flight.</param>
/// <param name="Head">The latest position; null in a checkpoint, after which the copy went on writing.</param>
public sealed record JournalMark(long Settled, long? Head = null)
{
    public bool IsBefore(JournalMark? other) => Head < other?.Settled;
}
