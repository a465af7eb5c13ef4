using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Vault.Healing;

/// <summary>
/// Works out the trees that a backup of the same files would have written with another chunker. It reads every file
/// below them that can have more than one chunk, but each only once.
/// </summary>
internal sealed class TreeTranslator(VaultRepository source, Chunker chunker)
{
    private readonly Dictionary<BlobId, BlobId> _trees = [];
    private readonly Dictionary<BlobId, List<BlobId>> _files = [];

    /// <returns>The content of the other vault's tree blob.</returns>
    public async Task<byte[]> TranslateAsync(BlobId tree, CancellationToken token)
    {
        List<Node> nodes = [];
        foreach (var node in (await Tree.LoadAsync(source, tree, token)).Nodes)
        {
            if (node.Subtree is { } subtree)
                nodes.Add(node with { Subtree = await IdOfAsync(subtree, token) });
            else if (node is { Content: { } content, Size: > Chunker.MinBytes })
                nodes.Add(node with { Content = await CutAsync(content, token) });
            else
                nodes.Add(node);
        }

        using var text = TreeJson.Write(nodes);
        return text.Written.ToArray();
    }

    private async Task<BlobId> IdOfAsync(BlobId tree, CancellationToken token) =>
        _trees.TryGetValue(tree, out var known) ? known : _trees[tree] = BlobId.Of(await TranslateAsync(tree, token));

    private async Task<List<BlobId>> CutAsync(IReadOnlyList<BlobId> content, CancellationToken token)
    {
        var key = BlobId.Of(System.Text.Encoding.ASCII.GetBytes(string.Concat(content)));
        if (_files.TryGetValue(key, out var known))
            return known;
        var file = new FileRanges(source, content);
        List<BlobId> ids = [];
        for (var offset = 0L; offset < file.Length; )
        {
            var chunk = await file.CutAsync(offset, chunker, token);
            ids.Add(BlobId.Of(chunk.Span));
            offset += chunk.Length;
        }

        return _files[key] = ids;
    }
}
