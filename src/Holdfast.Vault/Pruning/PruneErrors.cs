using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Pruning;

internal static class PruneErrors
{
    public static HoldfastException BlobsMissing(int count, BlobKind kind, string id) =>
        new(
            ErrorKind.Conflict,
            "prune.blobs-missing",
            $"{count} blobs that snapshots need are missing or only in damaged packs, including "
                + $"{(kind == BlobKind.Tree ? "tree" : "data")} {id}. Nothing was removed.",
            "Heal the vault: holdfast vault repair --from VAULT; or without a copy: holdfast vault repair --apply"
        );

    public static HoldfastException VaultChanged(VaultRepository vault, string what) =>
        new(
            ErrorKind.Conflict,
            "prune.vault-changed",
            $"The vault {vault.Backend.Location} changed during the prune: {what}. No data was removed.",
            "Check for a running process whose lock was removed, then prune again."
        );

    public static HoldfastException Full(HoldfastException error) =>
        new(
            error.Kind,
            error.Code,
            $"{error.Message} A prune must write a lock, index files and repacked data before it can remove more.",
            "Free up some space or raise the quota, then prune again. --max-repack-size limits the space it needs.",
            error
        );
}
