using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Copying;

/// <summary>The snapshots of one item of one cluster, oldest first.</summary>
internal sealed record SeedChain(IReadOnlyList<Snapshot> Snapshots)
{
    private const string DatabaseIdFact = "hf:db-id=";

    private static readonly SnapshotGrouping ByItem = new(Volumes: true);

    public string Name => $"{Snapshots[^1].Hostname}:{string.Join(',', Snapshots[^1].Paths)}";

    public static IEnumerable<SeedChain> Of(IEnumerable<Snapshot> snapshots) =>
        from snapshot in snapshots
        group snapshot by (snapshot.Facts.Cluster, Database: DatabaseOf(snapshot)) into owner
        from chain in (owner.Key.Database is null ? ByItem : new(Paths: false)).Group(owner)
        select new SeedChain([.. chain.Snapshots.Reverse()]);

    /// <summary>The newest eligible full backup.</summary>
    public Snapshot? FindBase(SnapshotSelector selector) =>
        selector.Select(Snapshots.Where(one => one.Facts.Type == SnapshotType.Full), Name).Snapshot;

    /// <summary>The snapshot from which on a seed holds the chain; null if none is eligible.</summary>
    /// <remarks>
    /// Any file or image snapshot can be restored by itself. A database also needs logs and timeline histories that may
    /// be older than its base, so its whole chain is taken.
    /// </remarks>
    public Snapshot? FindStart(SnapshotSelector selector) =>
        DatabaseOf(Snapshots[0]) is null
            ? FindBase(selector) ?? selector.Select(Snapshots, Name).Snapshot
            : Snapshots.FirstOrDefault(selector.Accepts);

    private static string? DatabaseOf(Snapshot snapshot) =>
        snapshot.Facts.Unknown.FirstOrDefault(fact => fact.StartsWith(DatabaseIdFact, StringComparison.Ordinal));
}
