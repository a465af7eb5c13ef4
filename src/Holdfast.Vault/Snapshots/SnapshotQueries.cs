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

    /// <summary>Returns a few snapshots, among which a choice finds the same as in the whole list.</summary>
    internal static IEnumerable<Snapshot> CandidatesFor(
        this SnapshotList list,
        SnapshotChoice choice,
        SnapshotFilter filter
    )
    {
        if (!choice.IsLatest)
            return list.WithPrefix(new(choice.Name));
        var ofHosts = filter.Hosts.Count == 0 ? list : list.OfHosts(filter.Hosts);
        var eligible = ofHosts.NewestFirst().Where(one => SnapshotChoice.CanBeLatest(one, filter));
        return eligible.FirstOrDefault(one => one.Time <= filter.LatestUntil) is { } newest
            ? ofHosts.NewestFirst().TakeWhile(one => one.Time >= newest.Time)
            : eligible;
    }

    private static SnapshotList WithPrefix(this SnapshotList list, IdPrefix prefix) =>
        list.Narrow(index => prefix.MayMatch(list.HeaderAt(index).Id));
}
