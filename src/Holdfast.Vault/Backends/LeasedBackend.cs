using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;

namespace Holdfast.Vault.Backends;

/// <summary>Deletes only while a <see cref="NodeLease"/> lasts. Locks can always be removed.</summary>
internal sealed class LeasedBackend(IVaultBackend inner, NodeLease lease) : IVaultBackend
{
    public string Location => inner.Location;

    public int WritesAtOnce => inner.WritesAtOnce;

    public bool IsNear => inner.IsNear;

    public bool ShowsAtOnce => inner.ShowsAtOnce;

    public bool KeepsDeletedFiles => inner.KeepsDeletedFiles;

    public Task RemoveAsync(VaultFile file, CancellationToken cancellationToken) =>
        file.Kind == VaultFileKind.Lock
            ? inner.RemoveAsync(file, cancellationToken)
            : lease.GuardAsync(token => inner.RemoveAsync(file, token), cancellationToken);

    public async Task<int> RemoveLeftoversAsync(DateTimeOffset writtenBefore, CancellationToken cancellationToken)
    {
        var removed = 0;
        await lease.GuardAsync(
            async token => removed = await inner.RemoveLeftoversAsync(writtenBefore, token),
            cancellationToken
        );
        return removed;
    }

    public bool ReleaseReserve() => inner.ReleaseReserve();

    public Task CreateAsync(CancellationToken cancellationToken) => inner.CreateAsync(cancellationToken);

    public Task SaveAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        inner.SaveAsync(file, content, cancellationToken);

    public Task<byte[]> LoadAsync(VaultFile file, CancellationToken cancellationToken) =>
        inner.LoadAsync(file, cancellationToken);

    public Task ReadAsync(VaultFile file, long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        inner.ReadAsync(file, offset, buffer, cancellationToken);

    public IAsyncEnumerable<VaultFileEntry> ListAsync(VaultFileKind kind, CancellationToken cancellationToken) =>
        inner.ListAsync(kind, cancellationToken);

    public Task<HashSet<BlobId>> ListIdsAsync(VaultFileKind kind, CancellationToken cancellationToken) =>
        inner.ListIdsAsync(kind, cancellationToken);

    public Task<long?> LengthAsync(VaultFile file, CancellationToken cancellationToken) =>
        inner.LengthAsync(file, cancellationToken);

    public Task<StorageSpace?> SpaceAsync(CancellationToken cancellationToken) => inner.SpaceAsync(cancellationToken);

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}
