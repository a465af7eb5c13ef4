using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Healing;

/// <summary>The blobs that snapshots need and no intact pack has. A tree that returns can reveal more.</summary>
internal sealed class NeededBlobs(VaultRepository vault, IEnumerable<BlobHandle> known)
{
    private readonly HashSet<BlobId> _walked = [];
    private readonly Lock _lock = new();

    public HashSet<BlobHandle> Blobs { get; } = [.. known];

    /// <summary>Drops what the vault has now, and adds what is lacking below the trees that can be read.</summary>
    public Task UpdateAsync(CancellationToken token)
    {
        var roots = Blobs.Where(blob => blob.Kind == BlobKind.Tree).Select(blob => blob.Id).ToList();
        _walked.ExceptWith(roots);
        Blobs.RemoveWhere(blob => vault.CanReuse(blob.Kind, blob.Id));
        return TreeWalker.WalkAsync(vault, roots, _walked, Visit, (id, _) => Add(BlobKind.Tree, id), token);
    }

    private void Visit(BlobId id, TreeReferences tree)
    {
        if (!vault.CanReuse(BlobKind.Tree, id))
            Add(BlobKind.Tree, id);
        foreach (var blob in tree.Content.Where(blob => !vault.CanReuse(BlobKind.Data, blob)))
            Add(BlobKind.Data, blob);
    }

    private void Add(BlobKind kind, BlobId id)
    {
        lock (_lock)
            Blobs.Add(new(kind, id));
    }
}
