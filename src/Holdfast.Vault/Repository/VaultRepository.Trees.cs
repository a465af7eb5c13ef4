using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Vault.Repository;

public sealed partial class VaultRepository
{
    private const int LargeTreeBytes = 16 << 10;

    /// <summary>Parses a large tree in pooled memory, because an array for each would cause full collections.</summary>
    /// <returns>Null if it is small, missing or damaged. <see cref="LoadAsync"/> then finds other copies.</returns>
    internal async ValueTask<Tree?> TryLoadLargeTreeAsync(BlobId id, CancellationToken cancellationToken)
    {
        if (!Index.TryFind(BlobKind.Tree, id, out var blob) || blob.ContentLength < LargeTreeBytes)
            return null;

        Tree? tree = null;
        try
        {
            await ReadPackAsync(blob.Pack, [blob], Parse, cancellationToken);
            return tree;
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return null;
        }

        ValueTask Parse(PackedBlob _, ReadOnlyMemory<byte> json)
        {
            tree = TreeJson.Parse(json.Span, id);
            return ValueTask.CompletedTask;
        }
    }
}
