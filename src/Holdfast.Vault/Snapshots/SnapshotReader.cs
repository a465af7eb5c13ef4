using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.SnapshotCaching;

namespace Holdfast.Vault.Snapshots;

/// <summary>Lists a vault's snapshots, through the snapshot cache if the vault has one.</summary>
/// <param name="unreadable">Receives each file that cannot be read, on any thread; null to fail.</param>
internal sealed class SnapshotReader(VaultRepository vault, Action<VaultFile, HoldfastException>? unreadable)
{
    private const int ReadAtOnce = 8;

    private DamageRecords? _records;

    public async Task<SnapshotList> ListAsync(CancellationToken token) =>
        await ReadAllAsync(await vault.Backend.ListIdsAsync(VaultFileKind.Snapshot, token), token);

    /// <summary>Lists at least the snapshots that an ID can mean. For a short one, the file names tell.</summary>
    public async Task<IReadOnlyList<Snapshot>> ListCandidatesAsync(SnapshotChoice choice, CancellationToken token)
    {
        var listed = await vault.Backend.ListIdsAsync(VaultFileKind.Snapshot, token);
        if (listed.Count < SnapshotCache.MinSnapshots)
            return await ReadAllAsync(listed, token);

        var prefix = new IdPrefix(choice.Name);
        List<BlobId> named = [];
        foreach (var id in listed)
        {
            if (prefix.MayMatch(id))
                named.Add(id);
        }

        // The cache may still have a snapshot whose file is damaged.
        return named is [var only] && await SnapshotFiles.TryLoadAsync(vault, only.ToString(), token) is { } found
            ? new[] { found }
            : await ReadAllAsync(listed, token);
    }

    /// <inheritdoc cref="SnapshotFiles.ListVerifiedAsync"/>
    public async Task<SnapshotList> ListVerifiedAsync(CancellationToken token)
    {
        var list = await ListAsync(token);
        HashSet<SnapshotSource> sources = [];
        HashSet<BlobId> unverified = [];
        for (var index = list.Count - 1; index >= 0; index--)
        {
            if (sources.Add(list.BlockAt(index).Source) && list.BlockAt(index).IsCached)
                unverified.Add(list.HeaderAt(index).Id);
        }

        foreach (var record in await ReadAsync(unverified, record => record, token))
            unverified.Remove(record.Header.Id);
        return unverified.Count == 0 ? list : list.Narrow(index => !unverified.Contains(list.HeaderAt(index).Id));
    }

    private async Task<SnapshotList> ReadAllAsync(HashSet<BlobId> listed, CancellationToken token)
    {
        if (vault.SnapshotCache is { } cache && cache.Serves(listed.Count))
            return new(await cache.ReadAsync(listed, ids => ReadAsync(ids, record => record, token)));
        return new(await ReadAsync(listed, record => new SnapshotBlock(record), token));
    }

    private async Task<bool> IsReplacedAsync(VaultFile file, CancellationToken token) =>
        (_records ??= await DamageRecords.LoadAsync(vault, token)).Damage.ReplacedSnapshots.Contains(file.Name);

    private async Task<List<T>> ReadAsync<T>(
        IEnumerable<BlobId> ids,
        Func<SnapshotRecord, T> convert,
        CancellationToken token
    )
    {
        ConcurrentQueue<T> found = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = ReadAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(ids, parallel, ReadOneAsync);
        return [.. found];

        async ValueTask ReadOneAsync(BlobId id, CancellationToken stop)
        {
            var file = new VaultFile(VaultFileKind.Snapshot, id.ToString());
            try
            {
                var json = await vault.LoadUnpackedAsync(file, stop);
                var parsed = SnapshotJson.Read(file.Name, json);
                found.Enqueue(convert(new(new(id, parsed.Time.UtcTicks), SnapshotSource.Of(parsed), json, parsed)));
            }
            catch (HoldfastException error) when (!BackendErrors.AffectsWholeVault(error))
            {
                if (error.Kind == ErrorKind.Conflict && await IsReplacedAsync(file, stop))
                    return;
                if (unreadable is null)
                    throw;

                // A file that is gone was forgotten or retagged after the listing.
                if (error.Kind != ErrorKind.NotFound)
                    unreadable(file, error);
            }
        }
    }
}
