using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Appending;

/// <summary>What a writer knows of the series that it appends to.</summary>
/// <param name="Writer">Identifies the writer. The summary is valid for no other.</param>
/// <param name="ListedAt">When the vault's snapshots were last listed.</param>
/// <param name="Snapshots">The records, oldest first. One may stand for many snapshots.</param>
public sealed record SeriesSummary(string Writer, DateTimeOffset ListedAt, IReadOnlyList<Snapshot> Snapshots);
