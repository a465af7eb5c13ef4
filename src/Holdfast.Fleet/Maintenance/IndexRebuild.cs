using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Replaces the index files that a machine wrote with ones that a prune can trust.</summary>
/// <remarks>
/// The machine has the vault's key, so it can forge pack headers too. A forgery can displace good data only by claiming
/// a blob that another pack has. Every pack that shares a blob is therefore read in full.
/// </remarks>
internal static class IndexRebuild
{
    public static async Task RunAsync(VaultRepository vault, VaultLock held, CancellationToken stop)
    {
        var oldFiles = await vault.Backend.ListAsync(VaultFileKind.Index, stop).ToListAsync(stop);
        var lengths = await Pruner.ListPacksAsync(vault, stop);
        Dictionary<BlobId, IReadOnlyList<PackedBlob>> sound = [];
        foreach (var (pack, length) in lengths)
        {
            try
            {
                sound[pack] = await vault.ReadPackHeaderAsync(pack, length, stop);
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                // Its blobs are salvaged below.
            }
        }

        // Without a header, only the old index leads to a pack's blobs.
        if (sound.Count < lengths.Count)
            await vault.ReloadIndexAsync(cache: null, (_, _) => { }, stop);
        var suspect = vault
            .Index.All.Where(blob => !sound.ContainsKey(blob.Pack))
            .Where(blob => (long)blob.Offset + blob.Length <= lengths.GetValueOrDefault(blob.Pack))
            .ToHashSet();

        HashSet<BlobHandle> seen = [];
        var all = sound.Values.SelectMany(blobs => blobs).Concat(suspect);
        var shared = all.Select(HandleOf).Where(blob => !seen.Add(blob)).ToHashSet();
        foreach (var (pack, blobs) in sound.Where(one => one.Value.Select(HandleOf).Any(shared.Contains)).ToList())
        {
            if (await PackVerifier.VerifyAsync(vault, pack, lengths[pack], blobs, stop) is [])
                continue;
            sound.Remove(pack);
            suspect.UnionWith(blobs);
        }

        var unread =
            suspect.Count == 0
                ? []
                : await SalvageAsync(
                    vault,
                    suspect,
                    [.. sound.Values.SelectMany(blobs => blobs).Select(HandleOf)],
                    stop
                );
        await vault.SaveIndexAsync(
            [.. sound.Values, .. unread.GroupBy(blob => blob.Pack, (_, blobs) => blobs.ToList())],
            [],
            stop
        );
        await held.EnsureHeldAsync(stop);
        foreach (var entry in oldFiles)
            await vault.Backend.RemoveAsync(entry.File, stop);
    }

    private static BlobHandle HandleOf(PackedBlob blob) => new(blob.Kind, blob.Id);

    /// <summary>Copies the intact blobs of suspect packs to new packs, and indexes them.</summary>
    /// <returns>The blobs that are too large to read and have no other copy. They may be real, so they stay.</returns>
    private static async Task<List<PackedBlob>> SalvageAsync(
        VaultRepository vault,
        HashSet<PackedBlob> suspect,
        HashSet<BlobHandle> safe,
        CancellationToken stop
    )
    {
        await using var writer = vault.Rewrite(new());
        foreach (var blob in suspect.Where(blob => !safe.Contains(HandleOf(blob))))
        {
            byte[]? intact = null;
            try
            {
                await vault.ReadPackAsync(blob.Pack, [blob], Keep, stop);
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                continue; // If a snapshot needs it, the prune refuses to run.
            }

            await writer.SaveAsync(blob.Kind, intact, stop);
            safe.Add(HandleOf(blob));

            ValueTask Keep(PackedBlob _, ReadOnlyMemory<byte> content)
            {
                intact = content.ToArray();
                return ValueTask.CompletedTask;
            }
        }

        await writer.FlushAsync(stop);
        return
        [
            .. suspect.Where(blob => vault.ReadLimits?.RefusalOf(blob) is not null && !safe.Contains(HandleOf(blob))),
        ];
    }
}
