namespace Holdfast.Vault.Snapshots;

/// <summary>Queries on snapshots that are ordered by time. They parse little of a <see cref="SnapshotList"/>.</summary>
public static class SnapshotQueries
{
    public static IReadOnlyList<Snapshot> OfHost(this IReadOnlyList<Snapshot> snapshots, string host) =>
        snapshots is SnapshotList list
            ? list.OfHosts([host])
            : snapshots.Where(snapshot => snapshot.Hostname == host).ToList();

    public static IReadOnlyList<Snapshot> NotAfter(this IReadOnlyList<Snapshot> snapshots, DateTimeOffset time) =>
        snapshots is SnapshotList list
            ? list.Narrow(index => list.HeaderAt(index).UtcTicks <= time.UtcTicks)
            : snapshots.Where(snapshot => snapshot.Time <= time).ToList();

    public static IEnumerable<Snapshot> NewestFirst(this IReadOnlyList<Snapshot> snapshots)
    {
        for (var index = snapshots.Count - 1; index >= 0; index--)
            yield return snapshots[index];
    }

    /// <summary>Returns at least the newest snapshot of each host and set of paths.</summary>
    internal static IEnumerable<Snapshot> NewestOfEachSource(this IReadOnlyList<Snapshot> snapshots) =>
        snapshots is SnapshotList list
            ? Enumerable.Range(0, list.Count).Reverse().DistinctBy(at => list.BlockAt(at).Source).Select(at => list[at])
            : snapshots;

    internal static SnapshotList WithPrefix(this SnapshotList list, IdPrefix prefix) =>
        list.Narrow(index => prefix.MayMatch(list.HeaderAt(index).Id));
}
