using System.Security.Cryptography;
using System.Text;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Packs;

namespace Holdfast.Vault.Repository;

/// <content>Serves writers that append without loading the index.</content>
public sealed partial class VaultRepository
{
    private const int PacksReadBackAtOnce = 4;

    internal string? CacheDirectory { get; }

    /// <summary>Empties the index. What is saved next depends on no existing pack, and is not deduplicated.</summary>
    public void UnloadIndex() => Index.Clear();

    /// <summary>Saves a log as <see cref="FixedBlocks"/>, and reports each blob and its length in order.</summary>
    public async Task SaveBlocksAsync(
        ReadOnlyMemory<byte> batch,
        Action<SavedBlob, int> onSaved,
        CancellationToken token
    )
    {
        var ids = FixedBlocks.Hash(batch.Span);
        for (var index = 0; index < ids.Length; index++)
        {
            var block = batch[FixedBlocks.RangeOf(index, batch.Length)];
            onSaved(await _sink.SaveAsync(BlobKind.Data, ids[index], block, isLog: true, token), block.Length);
        }
    }

    /// <summary>Reads saved data blobs pack by pack, for a caller that compares them with the original.</summary>
    /// <param name="receive">Gets each blob, authenticated but not hashed again. May be called concurrently.</param>
    public Task ReadBackAsync(
        IEnumerable<BlobId> ids,
        Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
        CancellationToken cancellationToken
    )
    {
        var reader = new PackReader(Backend, _key, new(_key, _zstd, false, false) { VerifiesIds = false }, ReadLimits);
        return Parallel.ForEachAsync(
            ids.Select(Find).GroupBy(blob => blob.Pack),
            new ParallelOptions { MaxDegreeOfParallelism = PacksReadBackAtOnce, CancellationToken = cancellationToken },
            ReadAsync
        );

        PackedBlob Find(BlobId id) =>
            Index.TryFind(BlobKind.Data, id, out var blob)
                ? blob
                : throw VaultErrors.BlobMissing(Backend, BlobKind.Data, id);

        async ValueTask ReadAsync(IGrouping<BlobId, PackedBlob> pack, CancellationToken token)
        {
            try
            {
                await reader.ReadAsync(pack.Key, [.. pack], receive, (_, damage) => throw damage, token);
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                // Other packs may have copies.
                foreach (var blob in pack)
                    await receive(blob, await LoadAsync(BlobKind.Data, blob.Id, token));
            }
        }
    }

    /// <summary>Seals a JSON file so that the same content and label always give the same name.</summary>
    /// <remarks>It is not compressed, because versions of zstd differ in their output.</remarks>
    internal PreparedFile PrepareNamed(VaultFileKind kind, ReadOnlySpan<byte> json, string label)
    {
        // The nonce depends on the content, so it never seals two different ones.
        byte[] message = [.. SHA256.HashData(json), .. Encoding.UTF8.GetBytes(label)];
        var box = new byte[json.Length + Sealer.Overhead];
        HMACSHA256.HashData(_key.Parts, message).AsSpan(0, Sealer.NonceBytes).CopyTo(box);
        using var sealer = new Sealer(_key.Encrypt, _key.MacK, _key.MacR);
        sealer.SealUnderNonce(json, box);
        return new(new(kind, Convert.ToHexStringLower(SHA256.HashData(box))), box);
    }

    internal byte[] Seal(ReadOnlySpan<byte> content) => _key.Seal(content);

    internal byte[]? Unseal(ReadOnlySpan<byte> box) => _key.Open(box);
}
