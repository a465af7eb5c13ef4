using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Packs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Pruning;

/// <summary>The steps of a prune that deal with damaged files (README.md).</summary>
internal sealed class PruneDamage(VaultRepository vault, PreparedPrune prune, TimeProvider time)
{
    private const int PacksAtOnce = 4;

    /// <summary>Reads each copy for which another is about to be deleted. Its damage may be on no record.</summary>
    public Task VerifySurvivorsAsync(CancellationToken token)
    {
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = PacksAtOnce, CancellationToken = token };
        return Parallel.ForEachAsync(prune.Plan.Survivors.Keys, parallel, VerifyAsync);
    }

    /// <summary>Removes replaced snapshot files, and records what will still be true after the commit.</summary>
    /// <returns>The records that the commit must remove.</returns>
    public async Task<IReadOnlyList<string>> RetireRecordsAsync(CancellationToken token)
    {
        var (names, known) = vault.Records;
        foreach (var name in prune.Snapshots.Replaced)
            await vault.Backend.RemoveAsync(new(VaultFileKind.Snapshot, name), token);
        var rest = known with { MissingPacks = [], DamagedPacks = [], IndexFiles = [], ReplacedSnapshots = [] };
        await DamageRecords.AddAsync(vault, rest, token);
        return names;
    }

    public IEnumerable<string> RemovedFiles() =>
        [
            .. prune.Plan.Forget.Where(prune.Plan.Remove.Contains).Select(pack => $"data/{pack}"),
            .. vault.SkippedIndexFiles.Select(name => $"index/{name}"),
            .. prune.Snapshots.Replaced.Select(name => $"snapshots/{name}"),
        ];

    private async ValueTask VerifyAsync(BlobId pack, CancellationToken token)
    {
        try
        {
            await vault.VerifyBlobsAsync(pack, new PackedBlobList(pack, prune.Plan.Survivors[pack]), token);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            var found = VaultDamage.OfError($"data/{pack} is damaged", time.GetUtcNow());
            await DamageRecords.AddAsync(vault, found with { DamagedPacks = [pack.ToString()] }, token);
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"{error.Message} Nothing was removed.",
                "Heal the vault, then prune again: holdfast vault repair --apply",
                error
            );
        }
    }
}
