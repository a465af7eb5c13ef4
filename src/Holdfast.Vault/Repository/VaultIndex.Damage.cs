using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Repository;

/// <content>The packs that are known to be missing or damaged. Readers use them only as a last resort.</content>
public sealed partial class VaultIndex
{
    private HashSet<BlobId> _lostPacks = [];

    /// <summary>Finds a blob in any pack, preferably in one that is not known to be lost.</summary>
    public bool TryFind(BlobKind kind, BlobId id, out PackedBlob blob) => Locate(kind, id, out blob).IsFound;

    /// <summary>Finds a blob in a pack that is not known to be lost.</summary>
    internal bool TryFindIntact(BlobKind kind, BlobId id, out PackedBlob blob) => Locate(kind, id, out blob).IsIntact;

    /// <returns>False if that was already known.</returns>
    internal bool MarkLost(BlobId pack)
    {
        lock (_lock)
            return _lostPacks.Add(pack);
    }

    internal void SetLost(IEnumerable<BlobId> packs)
    {
        lock (_lock)
            _lostPacks = [.. packs];
    }

    private (bool IsFound, bool IsIntact) Locate(BlobKind kind, BlobId id, out PackedBlob blob)
    {
        lock (_lock)
        {
            var isFound = TryFindFirst(kind, id, out blob);
            if (!isFound || !_lostPacks.Contains(blob.Pack))
                return (isFound, isFound);
            foreach (var copy in Find(kind, id, all: true))
            {
                blob = copy;
                if (!_lostPacks.Contains(copy.Pack))
                    return (true, true);
            }

            return (true, false);
        }
    }
}
