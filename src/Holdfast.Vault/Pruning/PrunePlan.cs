using Holdfast.Vault.Blobs;
using Holdfast.Vault.Packs;

namespace Holdfast.Vault.Pruning;

/// <summary>What a prune does, unless a backup comes to need one of the packs first.</summary>
internal sealed record PrunePlan
{
    /// <summary>Gets the packs that no index lists.</summary>
    public required IReadOnlySet<BlobId> Unreferenced { get; init; }

    /// <summary>Gets the packs of which nothing is used.</summary>
    public required IReadOnlySet<BlobId> Remove { get; init; }

    /// <summary>Gets the packs whose used blobs are written anew, after which they are removed.</summary>
    public required IReadOnlySet<BlobId> Repack { get; init; }

    /// <summary>Gets the packs that are missing or damaged, and that no snapshot needs.</summary>
    public required IReadOnlySet<BlobId> Forget { get; init; }

    /// <summary>Gets the blobs to take from <see cref="Repack"/>: used, and in no pack that stays. Each is taken once.</summary>
    public required IReadOnlyDictionary<BlobId, List<PackEntry>> Keep { get; init; }

    /// <summary>Gets the copies that stay of used blobs that lose another copy. They must be verified.</summary>
    public required IReadOnlyDictionary<BlobId, List<PackEntry>> Survivors { get; init; }

    /// <summary>Gets what is used of the packs in <see cref="Remove"/> and <see cref="Repack"/>.</summary>
    public required IReadOnlyDictionary<BlobId, PackUsage> Usage { get; init; }

    public required PruneStatistics Statistics { get; init; }

    /// <summary>Gets the packs that the new index leaves out.</summary>
    public IEnumerable<BlobId> Obsolete => Remove.Concat(Repack).Concat(Forget);
}
