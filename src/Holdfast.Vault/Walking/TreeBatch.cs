using System.Text.Json;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Walking;

/// <summary>Trees of one pack that are read together, because a request for each would cost a round trip each.</summary>
internal sealed class TreeBatch
{
    private const int MaxTrees = 256;

    private readonly VaultRepository? _vault;
    private readonly PackedBlob[] _blobs = [];

    private TreeBatch(BlobId tree) => Trees = [tree];

    private TreeBatch(VaultRepository vault, PackedBlob[] blobs)
    {
        (_vault, _blobs) = (vault, blobs);
        Trees = Array.ConvertAll(blobs, blob => blob.Id);
    }

    public IReadOnlyList<BlobId> Trees { get; }

    /// <summary>Puts each tree into exactly one batch. A tree that is in no known pack has one of its own.</summary>
    public static IEnumerable<TreeBatch> Of(IBlobSource source, IEnumerable<BlobId> trees)
    {
        var vault = source as VaultRepository;
        List<PackedBlob> located = [];
        foreach (var tree in trees)
        {
            if (vault is not null && vault.Index.TryFind(BlobKind.Tree, tree, out var blob))
                located.Add(blob);
            else
                yield return new(tree);
        }

        foreach (var pack in located.GroupBy(blob => blob.Pack))
        {
            foreach (var blobs in pack.OrderBy(blob => blob.Offset).Chunk(MaxTrees))
                yield return new(vault!, blobs);
        }
    }

    /// <summary>
    /// Reads the trees up to the first that is damaged or missing. The caller loads the others one by one, which finds
    /// other copies and names the tree that is lost.
    /// </summary>
    public async Task<Dictionary<BlobId, TreeReferences>> ReadAsync(CancellationToken cancellationToken)
    {
        Dictionary<BlobId, TreeReferences> read = [];
        try
        {
            if (_vault is not null)
                await _vault.ReadPackAsync(_blobs[0].Pack, _blobs, Receive, cancellationToken);
        }
        catch (Exception error)
            when (error is JsonException || (error is HoldfastException known && VaultErrors.IsLoss(known)))
        {
            // Reported when the caller loads that tree.
        }

        return read;

        ValueTask Receive(PackedBlob blob, ReadOnlyMemory<byte> json)
        {
            read[blob.Id] = TreeReferences.Read(json.Span);
            return ValueTask.CompletedTask;
        }
    }
}
