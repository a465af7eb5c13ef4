using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Restores;

/// <summary>What a restore reads: a vault, or the files inside an image.</summary>
public interface IRestoreSource : IBlobSource
{
    /// <summary>Gets whether reads wait for no network.</summary>
    bool IsNear { get; }

    /// <summary>Finds a data blob. Those of one pack are read together.</summary>
    bool TryFind(BlobId id, out PackedBlob blob);

    /// <summary>Returns the SHA-256 of a data blob. A source whose IDs are not hashes may have to read it.</summary>
    BlobId HashOf(BlobId id, CancellationToken cancellationToken) => id;

    /// <inheritdoc cref="VaultRepository.ReadPackAsync"/>
    Task ReadPackAsync(
        BlobId pack,
        IReadOnlyList<PackedBlob> blobs,
        Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
        CancellationToken cancellationToken
    );
}

internal sealed class VaultRestoreSource(VaultRepository vault) : IRestoreSource
{
    public bool IsNear => vault.Backend.IsNear;

    public bool TryFind(BlobId id, out PackedBlob blob) => vault.Index.TryFind(BlobKind.Data, id, out blob);

    public bool TryGetLength(BlobKind kind, BlobId id, out int length) => vault.TryGetLength(kind, id, out length);

    public Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken) =>
        vault.LoadAsync(kind, id, cancellationToken);

    public Task ReadPackAsync(
        BlobId pack,
        IReadOnlyList<PackedBlob> blobs,
        Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
        CancellationToken cancellationToken
    ) => vault.ReadPackAsync(pack, blobs, receive, cancellationToken);
}
