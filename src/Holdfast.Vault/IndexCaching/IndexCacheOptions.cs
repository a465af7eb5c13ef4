namespace Holdfast.Vault.IndexCaching;

/// <param name="CacheDirectory">The account's cache directory for all vaults.</param>
public sealed record IndexCacheOptions(string CacheDirectory)
{
    /// <summary>Gets the directory of the tables of all vaults.</summary>
    public string Root => Path.GetFullPath(Path.Join(CacheDirectory, "index-v1"));

    /// <summary>Gets the size of the smallest index that is cached. A smaller one is faster in memory.</summary>
    internal long MinIndexBytes { get; init; } = 32 << 20;

    /// <summary>Gets the size from which new index files become a table. Until then, each process reads them.</summary>
    internal long MinTableBytes { get; init; } = 2 << 20;

    /// <summary>Gets the size of the index files that are sorted in memory at once.</summary>
    internal long BatchBytes { get; init; } = 16 << 20;

    /// <summary>Gets the space that stays free, because a cluster's store may be on the same file system.</summary>
    internal long ReservedBytes { get; init; } = 2L << 30;
}
