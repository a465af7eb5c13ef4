using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A range, and the snapshot that holds it.</summary>
internal sealed record StoredRange(DatabaseSnapshot Entry, BinlogRange Range)
{
    /// <summary>Its files in order. A merged snapshot has one from each of its parts.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c></exception>
    public async Task<List<Node>> ListSlicesAsync(StoredFiles files, CancellationToken cancellationToken)
    {
        var tree = await files.ListAsync(Entry.Snapshot.Tree, BinlogFacts.Directory, cancellationToken);
        List<Node> slices = [];
        for (var offset = Range.Start.Offset; offset != Range.To; offset += (long)slices[^1].Size)
        {
            slices.Add(
                tree?.Find(Range.SliceName(offset)) is { Size: > 0 and <= long.MaxValue } slice
                    ? slice
                    : throw DatabaseErrors.Damaged(Entry, $"it lacks {Range.Start.File} from offset {offset}")
            );
        }

        return slices;
    }
}
