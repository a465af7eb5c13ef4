using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Pruning;

/// <summary>Adds up what is used of each pack, in one pass over the index.</summary>
internal sealed class BlobUsage
{
    private readonly List<(PackUsage Pack, uint Length)[]> _duplicates = [];

    /// <exception cref="HoldfastException"><c>prune.blobs-missing</c>.</exception>
    public BlobUsage(PruneInput input)
    {
        input.Used.ClearFound();
        List<(PackUsage Pack, uint Length)> present = [];
        foreach (var copies in CopiesOfEachBlob(input.Index))
        {
            present.Clear();
            foreach (var blob in copies)
            {
                ref var pack = ref CollectionsMarshal.GetValueRefOrAddDefault(Packs, blob.Pack, out _);
                pack ??= new() { FileLength = input.Packs.TryGetValue(blob.Pack, out var length) ? length : null };
                pack.Note(blob);

                // An entry of a pack that is gone or damaged is no copy.
                if (pack.FileLength is null)
                    continue;
                if (input.Lost.Contains(blob.Pack))
                    Duplicate += pack.Waste(blob.Length);
                else
                    present.Add((pack, blob.Length));
            }

            if (present.Count > 0)
                Count(present, input.Used.MarkFound(copies[0].Kind, copies[0].Id));
        }

        foreach (var (kind, prefix) in input.Used.NotFound())
            throw PruneErrors.BlobsMissing(input.Used.NotFound().Count(), kind, $"{prefix:x16}");
        _duplicates.ForEach(ChooseCopy);
    }

    public BlobTotal Used { get; private set; }

    public BlobTotal Duplicate { get; private set; }

    public BlobTotal Unused { get; private set; }

    /// <summary>Gets every pack that the index lists, also those that are missing.</summary>
    public Dictionary<BlobId, PackUsage> Packs { get; } = [];

    /// <summary>Groups <see cref="PruneInput.Index"/> into each blob's distinct entries. The list is reused.</summary>
    public static IEnumerable<List<PackedBlob>> CopiesOfEachBlob(IEnumerable<PackedBlob> index)
    {
        List<PackedBlob> run = [];
        using var entries = index.GetEnumerator();
        for (var hasMore = entries.MoveNext(); hasMore; run.Clear())
        {
            var prefix = entries.Current.Id.Prefix;
            for (; hasMore && entries.Current is var entry && entry.Id.Prefix == prefix; hasMore = entries.MoveNext())
                run.Add(entry);
            if (run.Count == 1)
            {
                yield return run;
                continue;
            }

            foreach (var copies in run.Distinct().GroupBy(blob => new BlobHandle(blob.Kind, blob.Id)))
                yield return [.. copies];
        }
    }

    private void Count(List<(PackUsage Pack, uint Length)> copies, bool isUsed)
    {
        if (!isUsed)
        {
            foreach (var (pack, length) in copies)
                Unused += pack.Waste(length);
        }
        else if (copies is [var (pack, length)])
        {
            Used += pack.Use(length);
        }
        else
        {
            _duplicates.Add([.. copies]);
        }
    }

    // A pack without waste comes first, so that the packs that an interrupted prune wrote are not written again.
    private void ChooseCopy((PackUsage Pack, uint Length)[] copies)
    {
        var best = copies.MaxBy(copy => (copy.Pack.UnusedBlobs == 0, copy.Pack.UsedBlobs > 0, copy.Pack.FileLength));
        var chosen = Array.IndexOf(copies, best);
        Used += best.Pack.Use(best.Length);
        foreach (var (pack, length) in copies.Where((_, at) => at != chosen))
            Duplicate += pack.Waste(length);
    }
}
