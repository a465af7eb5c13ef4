using System.Collections;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Packs;

/// <summary>The entries of one pack as blobs, without a copy that repeats the pack's ID in each.</summary>
internal sealed class PackedBlobList(BlobId pack, List<PackEntry> entries) : IReadOnlyList<PackedBlob>
{
    public int Count => entries.Count;

    public PackedBlob this[int index] => entries[index].In(pack);

    public IEnumerator<PackedBlob> GetEnumerator()
    {
        foreach (var entry in entries)
            yield return entry.In(pack);
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
