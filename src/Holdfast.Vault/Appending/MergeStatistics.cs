using Holdfast.Vault.Pruning;

namespace Holdfast.Vault.Appending;

/// <summary>How many snapshots a merge removed, and how long it locked the vault exclusively.</summary>
public readonly record struct MergeStatistics(int Removed, TimeSpan Exclusive, TimeSpan LongestExclusive)
{
    /// <summary>Adds these figures to those of the prune that followed.</summary>
    public PruneStatistics AddTo(PruneStatistics prune) =>
        prune with
        {
            WalSnapshotsMerged = Removed,
            ExclusiveMilliseconds = prune.ExclusiveMilliseconds + (long)Exclusive.TotalMilliseconds,
            LongestExclusiveMilliseconds = Math.Max(
                prune.LongestExclusiveMilliseconds,
                (long)LongestExclusive.TotalMilliseconds
            ),
        };
}
