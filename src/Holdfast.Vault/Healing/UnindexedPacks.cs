using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>Indexes the packs of a lost index file again, if they have blobs that snapshots need.</summary>
internal sealed class UnindexedPacks(VaultRepository vault, VaultLock held, Action<string> warn, TimeProvider time)
{
    private const int HeadersAtOnce = 8;

    private ConcurrentDictionary<BlobId, (long Length, IReadOnlyList<PackedBlob> Blobs)>? _packs;

    public int Indexed { get; private set; }

    /// <returns>Whether a pack was found.</returns>
    public async Task<bool> IndexAsync(HashSet<BlobHandle> needed, CancellationToken token)
    {
        _packs ??= await ReadHeadersAsync(token);
        var useful = _packs
            .Where(pack => pack.Value.Blobs.Any(blob => needed.Contains(new(blob.Kind, blob.Id))))
            .ToList();
        List<IReadOnlyList<PackedBlob>> intact = [];
        foreach (var (pack, (length, blobs)) in useful)
        {
            // A damaged one is indexed only in memory, so that its readable blobs can be salvaged.
            if (await PackVerifier.VerifyAsync(vault, pack, length, blobs, token) is [])
                intact.Add(blobs);
            else
                vault.Index.MarkLost(pack);
            vault.Index.Add([.. blobs]);
            _packs.TryRemove(pack, out _);
        }

        await held.EnsureHeldAsync(token);
        await vault.SaveIndexAsync(intact, [], token);
        Indexed += intact.Count;
        return useful.Count > 0;
    }

    private async Task<ConcurrentDictionary<BlobId, (long, IReadOnlyList<PackedBlob>)>> ReadHeadersAsync(
        CancellationToken token
    )
    {
        // A prune may be deleting them. One that starts later cannot commit while our lock is held.
        var locks = await LockFiles.ListAsync(vault, token);
        if (locks.Any(file => file.Record.Kind == LockKind.Prune && !VaultLock.IsStale(file.Record, time)))
        {
            warn("A prune is running, so unindexed packs were not searched for the missing data.");
            return [];
        }

        var lengths = await Pruner.ListPacksAsync(vault, token);
        ConcurrentDictionary<BlobId, (long, IReadOnlyList<PackedBlob>)> packs = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = HeadersAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(lengths.Keys.Except(vault.Index.Packs), parallel, ReadAsync);
        return packs;

        async ValueTask ReadAsync(BlobId pack, CancellationToken stop)
        {
            try
            {
                packs[pack] = (lengths[pack], await vault.ReadPackHeaderAsync(pack, lengths[pack], stop));
            }
            catch (HoldfastException error) when (!BackendErrors.AffectsWholeVault(error))
            {
                warn(error.Message);
            }
        }
    }
}
