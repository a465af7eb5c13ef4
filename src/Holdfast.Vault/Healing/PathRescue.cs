using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Vault.Healing;

/// <summary>
/// Finds lost blobs in a vault that cuts files differently: at the same path and byte range, in the snapshots that are
/// nearest in time. Only what has the lost blob's hash is stored.
/// </summary>
internal sealed class PathRescue(VaultRepository source, VaultRepository target)
{
    private const int SnapshotsForFiles = 4;

    // Each attempt may read a whole snapshot.
    private const int SnapshotsForTrees = 2;

    private readonly Chunker _chunker = new(target.Config.ChunkerPolynomial);
    private readonly TreeTranslator _trees = new(source, new(target.Config.ChunkerPolynomial));
    private readonly HashSet<BlobId> _walked = [];
    private HashSet<BlobHandle> _wanted = [];

    public BlobTotal Total { get; private set; }

    /// <returns>Whether anything was stored.</returns>
    public async Task<bool> CopyAsync(IEnumerable<BlobHandle> wanted, CancellationToken token)
    {
        if (source.Config.ChunkerPolynomial == target.Config.ChunkerPolynomial)
            return false;
        var before = Total;
        _wanted = [.. wanted.Where(blob => !target.CanReuse(blob.Kind, blob.Id))];
        _walked.Clear();
        var others = await SnapshotFiles.ListAsync(source, (_, _) => { }, token);
        var byPath = others.SelectMany(one => one.Paths, (one, path) => (one, path)).ToLookup(pair => pair.path);
        var own = await SnapshotFiles.ListAsync(target, (_, _) => { }, token);
        foreach (var snapshot in own.Reverse().TakeWhile(_ => _wanted.Count > 0))
        {
            // Several nodes may back up the same path.
            var roots = snapshot
                .Paths.SelectMany(path => byPath[path], (_, pair) => pair.one)
                .OrderBy(other => other.Facts.Node != snapshot.Facts.Node)
                .ThenBy(other => (other.Time - snapshot.Time).Duration())
                .Select(other => other.Tree)
                .Distinct()
                .Take(SnapshotsForFiles)
                .ToList();
            if (roots.Count > 0)
                await WalkAsync(snapshot.Tree, [], roots, token);
        }

        await target.FlushAsync(token);
        return Total != before;
    }

    /// <summary>Returns the default if the data is lost.</summary>
    private static async Task<T?> TryAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return default;
        }
    }

    /// <param name="roots">The trees of the source's snapshots in which to look.</param>
    private async Task WalkAsync(BlobId id, string[] path, List<BlobId> roots, CancellationToken token)
    {
        if (_wanted.Count == 0 || !_walked.Add(id))
            return;
        if (_wanted.Contains(new(BlobKind.Tree, id)))
        {
            await RebuildTreeAsync(id, path, roots, token);
            return;
        }

        foreach (var node in (await TryAsync(() => Tree.LoadAsync(target, id, token)))?.Nodes ?? [])
        {
            if (node.Subtree is { } subtree)
                await WalkAsync(subtree, [.. path, node.Name], roots, token);
            foreach (var root in roots.TakeWhile(_ => node.Content?.Any(IsWanted) == true))
            {
                if (await FindAsync(root, [.. path, node.Name], token) is { Content: { } other })
                    await CopyRangesAsync(node.Content!, other, token);
            }
        }
    }

    private async Task RebuildTreeAsync(BlobId id, string[] path, List<BlobId> roots, CancellationToken token)
    {
        foreach (var root in roots.Take(SnapshotsForTrees))
        {
            if (
                await FindAsync(root, path, token) is { Subtree: { } other }
                && await TryAsync(() => _trees.TranslateAsync(other, token)) is { } content
                && await TrySaveAsync(new(BlobKind.Tree, id), content, token)
            )
                return;
        }
    }

    private async Task CopyRangesAsync(IReadOnlyList<BlobId> own, IReadOnlyList<BlobId> other, CancellationToken token)
    {
        if (await TryAsync(() => Task.FromResult(new FileRanges(source, other))) is not { } file)
            return;
        var offset = 0L;
        foreach (var id in own)
        {
            // A blob that the index has lost ends where the chunker cuts. Without it, no later offset is known.
            if (!target.TryGetLength(BlobKind.Data, id, out var length))
            {
                var chunk = await TryAsync(() => file.CutAsync(offset, _chunker, token));
                if (!await TrySaveAsync(new(BlobKind.Data, id), chunk, token))
                    return;
                length = chunk.Length;
            }
            else if (IsWanted(id))
            {
                var range = await TryAsync(() => file.ReadAsync(offset, length, token));
                await TrySaveAsync(new(BlobKind.Data, id), range, token);
            }

            offset += length;
        }
    }

    private bool IsWanted(BlobId data) => _wanted.Contains(new(BlobKind.Data, data));

    /// <returns>Whether the content is that of the blob.</returns>
    private async Task<bool> TrySaveAsync(BlobHandle blob, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        if (BlobId.Of(content.Span) != blob.Id)
            return false;
        if (_wanted.Remove(blob))
            Total += new BlobTotal(1, (await target.SaveAsync(blob.Kind, content, token)).AddedBytes);
        return true;
    }

    private async Task<Node?> FindAsync(BlobId root, string[] path, CancellationToken token)
    {
        Node? node = new()
        {
            Name = "",
            Type = NodeType.Directory,
            Subtree = root,
        };
        foreach (var name in path)
        {
            if (node?.Subtree is not { } tree)
                return null;
            node = (await TryAsync(() => Tree.LoadAsync(source, tree, token)))?.Find(name);
        }

        return node;
    }
}
