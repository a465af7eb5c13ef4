using Holdfast.Contracts.History;

namespace Holdfast.Management.Repository.Rows;

/// <summary>The snapshots of a vault that differ only in time.</summary>
/// <param name="Vault">The vault's location.</param>
public sealed record SnapshotSeries(string Vault, SnapshotContent Content, IReadOnlyList<SeriesSnapshot> Snapshots);

public sealed record SeriesSnapshot(
    string Id,
    DateTimeOffset Time,
    bool IsInTrash = false,
    SnapshotProof? Proof = null
);
