using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>What is kept on this machine of vaults that are elsewhere: indexes, snapshots and trees, each vault's within a bound.</summary>
internal static class VaultCache
{
    private const long BudgetBytes = 4L << 30;

    /// <summary>Our folder among an account's caches.</summary>
    public static string? FolderIn(string? caches) => caches is null ? null : Path.Join(caches, "holdfast");

    /// <summary>The directory for this account; null if it has no home.</summary>
    public static string? DefaultFolder(Func<string, string?> environment) =>
        FolderIn(environment("XDG_CACHE_HOME") is { Length: > 0 } caches ? caches : environment("HOME") is { Length: > 0 } home ? Path.Join(home, ".cache") : null);

    /// <summary>The index cache, which also serves a vault in a directory.</summary>
    public static IndexCacheOptions? IndexIn(string? folder) => folder is null ? null : new(folder);

    /// <summary>Puts the cache before a vault.</summary>
    /// <param name="folder">Where it is kept; null for not at all.</param>
    public static IVaultBackend Before(IVaultBackend backend, VaultUrl place, string? folder, TimeProvider time) =>
        place is VaultUrl.Directory || folder is null ? backend : new CachingBackend(backend, folder, BudgetBytes, time); // A directory is as near as a cache would be.

    /// <summary>Begins to use it, now that it is known which vault it is.</summary>
    public static void Use(IVaultBackend backend, VaultRepository vault)
    {
        if (backend is not CachingBackend cache) return;
        cache.IsTreePack = file => BlobId.TryParse(file.Name, out var pack) && vault.Index.HoldsTrees(pack);
        cache.UseVault(vault.Config.Id);
    }
}
