namespace Holdfast.Vault.Blobs;

/// <summary>Where blobs are read from: a vault, or memory.</summary>
public interface IBlobSource
{
    /// <summary>The length of a blob's content in bytes, without reading it.</summary>
    bool TryGetLength(BlobKind kind, BlobId id, out int length);

    /// <summary>Whether a new snapshot may refer to a blob: it is indexed, and not known to be lost.</summary>
    bool CanReuse(BlobKind kind, BlobId id) => TryGetLength(kind, id, out _);

    /// <summary>Reads a blob, decrypted, decompressed and compared with its id.</summary>
    /// <exception cref="HoldfastException"><c>blob.missing</c>, <c>blob.damaged</c>, or what the back end says.</exception>
    Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken);

    /// <summary>
    /// Reads and verifies data blobs with one request per run of a pack. It skips those that it cannot read this way,
    /// which is all of them in a source without packs. Load those with <see cref="LoadAsync"/>.
    /// </summary>
    /// <param name="receive">May be called concurrently. The memory is reused when it returns.</param>
    /// <exception cref="HoldfastException">The vault is unavailable.</exception>
    Task LoadBatchAsync(
        IReadOnlyList<BlobId> ids,
        Action<BlobId, ReadOnlyMemory<byte>> receive,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;
}
