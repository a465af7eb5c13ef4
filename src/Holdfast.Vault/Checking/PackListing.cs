using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Checking;

/// <summary>The entries of an index by pack, without a copy of them. The index must not change meanwhile.</summary>
internal sealed class PackListing
{
    private readonly VaultIndex _index;
    private readonly HashSet<BlobId> _repeated;
    private readonly Dictionary<BlobId, List<int>> _positions = [];

    public PackListing(VaultIndex index)
    {
        (_index, _repeated) = (index, IndexEntries.RepeatedPacks(index));
        var position = 0;
        foreach (var blob in index.All)
            (CollectionsMarshal.GetValueRefOrAddDefault(_positions, blob.Pack, out _) ??= []).Add(position++);
    }

    public bool Contains(BlobId pack) => _positions.ContainsKey(pack);

    /// <summary>Returns each entry once, though the pack may be in several index files.</summary>
    public PackedBlob[] BlobsOf(BlobId pack)
    {
        var blobs = _positions[pack].Select(_index.At);
        return (_repeated.Contains(pack) ? blobs.Distinct() : blobs).ToArray();
    }
}
