using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Pruning;

/// <summary>A plan, and what it was made from.</summary>
/// <param name="Packs">The lengths of the packs that the vault had.</param>
internal sealed record PreparedPrune(
    PrunePlan Plan,
    IReadOnlyDictionary<BlobId, long> Packs,
    IndexScan Index,
    SnapshotScan Snapshots
);
