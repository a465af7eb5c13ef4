using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Checking;

/// <summary>Finds the packs that S3 will not deliver until they are restored from an archive storage class.</summary>
public static class ArchivedPacks
{
    private const int MostCounted = 100;
    private const int MostNamed = 3;

    /// <summary>Lists the packs in such a class. Only S3 has any.</summary>
    public static async Task<HashSet<BlobId>> ListColdAsync(VaultRepository vault, CancellationToken token)
    {
        List<BlobId> cold = [];
        if (vault.Backend.Location.StartsWith("s3:", StringComparison.Ordinal))
            await Pruner.ListPacksAsync(vault, cold, token);
        return [.. cold];
    }

    /// <summary>Reads a byte of each, because a restored object keeps its class. Null if all can be read.</summary>
    public static async Task<HoldfastException?> FindAsync(
        VaultRepository vault,
        IReadOnlyCollection<BlobId> cold,
        CancellationToken token
    )
    {
        List<VaultFile> archived = [];
        foreach (var pack in cold.Order().TakeWhile(_ => archived.Count < MostCounted))
        {
            var file = new VaultFile(VaultFileKind.Pack, pack.ToString());
            try
            {
                vault.Evict(file);
                await vault.Backend.ReadAsync(file, 0, new byte[1], token);
            }
            catch (HoldfastException refused) when (refused.Code == "vault.unreadable")
            {
                archived.Add(file);
            }
            catch (HoldfastException damage) when (VaultErrors.IsLoss(damage))
            {
                // Whoever reads the pack reports that.
            }
        }

        var count = archived.Count < MostCounted ? $"{archived.Count}" : $"Up to {cold.Count}";
        return archived.Count == 0
            ? null
            : new(
                ErrorKind.Forbidden,
                "vault.unreadable",
                $"{count} of the packs in the vault {vault.Backend.Location} are in an archive storage class "
                    + $"and cannot be read, such as {string.Join(", ", archived.Take(MostNamed))}.",
                "Restore the objects under data/ from the archive, and remove the lifecycle rule that moved them."
            );
    }
}
