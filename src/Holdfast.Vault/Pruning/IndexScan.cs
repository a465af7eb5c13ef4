using Holdfast.Vault.Blobs;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Pruning;

/// <summary>Reads a loaded index in sorted order, from the cache's tables and from memory.</summary>
internal sealed class IndexScan(VaultIndex index)
{
    /// <summary>Gets the packs that each index file lists. The first pass over the entries fills it.</summary>
    public Dictionary<string, HashSet<BlobId>> Files { get; } = [];

    /// <summary>Returns all entries in the order of their prefixes. Nothing may use the index meanwhile.</summary>
    /// <exception cref="IOException">A table is damaged.</exception>
    public IEnumerable<PackedBlob> Entries(CancellationToken token)
    {
        var (tables, files, count) = index.GetParts();
        var packsByNumber = Files.Count > 0 ? null : AddFiles(tables, files);
        var (keys, order) = (new ulong[count], new int[count]);
        for (var at = 0; at < count; at++)
            (keys[at], order[at]) = (index.At(at).Id.Prefix, at);
        Array.Sort(keys, order);

        var next = 0;
        foreach (var entry in IndexCache.MergeEntries(tables))
        {
            token.ThrowIfCancellationRequested();
            while (next < count && keys[next] < entry.Id.Prefix)
                yield return index.At(order[next++]);
            packsByNumber?[entry.File].Add(entry.Pack);
            yield return entry.ToBlob();
        }

        while (next < count)
            yield return index.At(order[next++]);
    }

    private HashSet<BlobId>[] AddFiles(List<IndexTable> tables, List<IndexFile> inMemory)
    {
        foreach (var file in inMemory)
            Files[file.Name] = [.. file.Packs];
        return [.. tables.SelectMany(table => table.LiveFiles).Select(entry => Files[entry.File.Name] = [])];
    }
}
