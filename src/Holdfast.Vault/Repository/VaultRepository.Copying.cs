using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Repository;

/// <content>Copies blobs between vaults without compressing or hashing them twice.</content>
public sealed partial class VaultRepository
{
    /// <summary>Reads and verifies blobs of one of the source's packs, and saves them in this vault.</summary>
    internal Task CopyFromAsync(
        VaultRepository source,
        BlobId pack,
        IReadOnlyList<PackedBlob> blobs,
        Action<PackedBlob, SavedBlob> onSaved,
        CancellationToken token
    )
    {
        // A vault with limits is written by an untrusted machine, whose frames another program might not decode.
        var keepsFrames = _compressesByDefault && source.ReadLimits is null;
        return source._packs.ReadStoredAsync(
            pack,
            blobs,
            SaveAsync,
            async (blob, damage) => await source.LoadCopyAsync(blob, token) ?? throw damage,
            token
        );

        async ValueTask SaveAsync(PackedBlob blob, ReadOnlyMemory<byte> content, ReadOnlyMemory<byte> compressed) =>
            onSaved(
                blob,
                await _sink.SaveAsync(blob.Kind, blob.Id, content, false, token, keepsFrames ? compressed : default)
            );
    }
}
