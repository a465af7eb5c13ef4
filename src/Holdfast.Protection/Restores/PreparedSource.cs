using System.Collections.Concurrent;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>A restore's source with what its preflight has left in memory: parsed trees, and edited files.</summary>
internal sealed class PreparedSource(IRestoreSource source) : IRestoreSource, IBlobSink
{
    private readonly ConcurrentDictionary<BlobId, byte[]> _added = [];
    private readonly Dictionary<BlobId, Tree> _trees = [];
    private int _pieces;

    public bool IsNear => source.IsNear;

    /// <summary>
    /// Loads a tree, and keeps the first ones. The restore's first batch holds as many in memory anyway.
    /// </summary>
    public async Task<Tree> LoadTreeAsync(BlobId id, CancellationToken cancellationToken)
    {
        await StackRoom.EnsureAsync();
        if (_trees.TryGetValue(id, out var known))
            return known;
        var tree = await Tree.LoadAsync(this, id, cancellationToken);
        if (_pieces < RestoreBatch.MaxPieces)
        {
            _trees[id] = tree;
            _pieces += tree.Nodes.Sum(node => 1 + (node.Content?.Count ?? 0));
        }

        return tree;
    }

    /// <summary>Hands over a tree that was kept; null for any other.</summary>
    public Tree? Take(BlobId id) => _trees.Remove(id, out var tree) ? tree : null;

    public bool HasAdded(BlobId id) => _added.ContainsKey(id);

    public ValueTask<SavedBlob> SaveAsync(
        BlobKind kind,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken
    )
    {
        var id = BlobId.Of(content.Span);
        return new(new SavedBlob(id, _added.TryAdd(id, content.ToArray()), AddedBytes: 0));
    }

    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // An added blob is a pack of its own.
    public bool TryFind(BlobId id, out PackedBlob blob)
    {
        if (!_added.TryGetValue(id, out var content))
            return source.TryFind(id, out blob);
        blob = new(BlobKind.Data, id, id, 0, (uint)content.Length + PackedBlob.SealBytes, 0);
        return true;
    }

    public bool TryGetLength(BlobKind kind, BlobId id, out int length)
    {
        length = _added.GetValueOrDefault(id)?.Length ?? 0;
        return HasAdded(id) || source.TryGetLength(kind, id, out length);
    }

    public BlobId HashOf(BlobId id, CancellationToken cancellationToken) =>
        HasAdded(id) ? id : source.HashOf(id, cancellationToken);

    public Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken) =>
        _added.TryGetValue(id, out var content)
            ? Task.FromResult(content)
            : source.LoadAsync(kind, id, cancellationToken);

    public Task ReadPackAsync(
        BlobId pack,
        IReadOnlyList<PackedBlob> blobs,
        Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
        CancellationToken cancellationToken
    ) =>
        _added.TryGetValue(pack, out var content)
            ? receive(blobs[0], content).AsTask()
            : source.ReadPackAsync(pack, blobs, receive, cancellationToken);
}
