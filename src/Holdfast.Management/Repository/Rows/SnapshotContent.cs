namespace Holdfast.Management.Repository.Rows;

/// <summary>What a snapshot holds, or what a job is declared to back up.</summary>
/// <param name="Attached">The shared volumes that were attached to its node.</param>
public sealed record SnapshotContent(
    string Host,
    string? Node,
    IReadOnlyList<string> Paths,
    IReadOnlyList<string> Attached,
    CatalogFacts Facts
);
