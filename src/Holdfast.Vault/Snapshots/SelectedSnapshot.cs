namespace Holdfast.Vault.Snapshots;

/// <summary>The result of a <see cref="SnapshotSelector"/>.</summary>
/// <param name="Snapshot">Null if no candidate is eligible.</param>
/// <param name="Warnings">Sentences about the newer snapshots that were skipped, and about the selected one.</param>
public sealed record SelectedSnapshot(Snapshot? Snapshot, IReadOnlyList<string> Warnings);
