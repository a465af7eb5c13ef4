namespace Holdfast.Vault.Locks;

/// <summary>Keeps snapshots from being forgotten while a recovery depends on them, also while that is stopped.</summary>
/// <param name="Holder">The recovery, its machine and its state directory, for people.</param>
/// <param name="Snapshots">Lasting snapshot IDs, which survive a change of tags.</param>
public sealed record SnapshotPin(string Id, string Holder, DateTimeOffset Created, IReadOnlyList<string> Snapshots);
