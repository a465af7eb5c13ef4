using Holdfast.Contracts.History;

namespace Holdfast.Contracts.Vaults;

/// <summary>The snapshots in one vault that have the same host and paths.</summary>
/// <param name="Count">How many there are, without forgotten ones.</param>
public sealed record RestoreSource(SnapshotRow Latest, long Count, DateTimeOffset Oldest);
