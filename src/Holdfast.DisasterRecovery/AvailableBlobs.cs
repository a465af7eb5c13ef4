using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery;

/// <summary>A vault's blobs, except those that the index lists only in missing or truncated pack files.</summary>
internal sealed class AvailableBlobs(VaultRepository vault, IReadOnlyDictionary<BlobId, long> packLengths) : IBlobSource
{
    /// <summary>Lists the packs. Load the index first, so that it names no pack that is newer than the list.</summary>
    public static async Task<AvailableBlobs> ListAsync(VaultRepository vault, CancellationToken cancellationToken)
    {
        Dictionary<BlobId, long> lengths = [];
        await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Pack, cancellationToken))
        {
            if (BlobId.TryParse(entry.File.Name, out var pack))
                lengths[pack] = entry.Length;
        }

        return new(vault, lengths);
    }

    public bool TryGetLength(BlobKind kind, BlobId id, out int length)
    {
        var found = TryFind(kind, id, out var blob);
        length = found ? blob.ContentLength : 0;
        return found;
    }

    public bool TryFind(BlobKind kind, BlobId id, out PackedBlob blob) =>
        vault.Index.TryFind(kind, id, out blob) && (IsStored(blob) || vault.Index.FindAll(kind, id).Any(IsStored));

    public Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken) =>
        vault.LoadAsync(kind, id, cancellationToken);

    /// <summary>Sums the available data below a tree, and counts the references to unavailable data.</summary>
    /// <remarks>Hard links count once, and so does a run of equal blobs, which is how a hole is stored.</remarks>
    public async Task<(long Bytes, long Missing)> MeasureAsync(BlobId root, CancellationToken cancellationToken)
    {
        long bytes = 0,
            missing = 0;
        HashSet<(ulong, ulong)> linked = [];
        var pending = new Stack<BlobId>([root]);
        while (pending.TryPop(out var tree))
        {
            // The local cache may still have a tree that the vault has lost.
            if (!TryGetLength(BlobKind.Tree, tree, out _))
            {
                missing++;
                continue;
            }

            foreach (var node in (await Tree.LoadAsync(vault, tree, cancellationToken)).Nodes)
            {
                if (node.Subtree is { } subtree)
                    pending.Push(subtree);
                if (node.Content is not { } blobs || (node.Links > 1 && !linked.Add((node.DeviceId, node.Inode))))
                    continue;
                foreach (var blob in blobs.Where((blob, index) => index == 0 || blob != blobs[index - 1]))
                {
                    if (TryGetLength(BlobKind.Data, blob, out var length))
                        bytes += length;
                    else
                        missing++;
                }
            }
        }

        return (bytes, missing);
    }

    private bool IsStored(PackedBlob blob) =>
        packLengths.GetValueOrDefault(blob.Pack) >= (long)blob.Offset + blob.Length;
}
