using Holdfast.Model.Points;

namespace Holdfast.Vault.Snapshots;

/// <summary>Sets up the <see cref="SnapshotSelector"/> for <c>latest</c>. Pure.</summary>
/// <remarks>
/// Unlike a recovery, it takes an incomplete snapshot, and one of any cluster. It parses few snapshots.
/// </remarks>
/// <param name="all">The vault's snapshots.</param>
/// <param name="directory">The part of a snapshot that is wanted; empty for all of it.</param>
public sealed class LatestSnapshot(IReadOnlyList<Snapshot> all, SnapshotFilter filter, string directory = "")
{
    private readonly Dictionary<string, SnapshotSelector> _selectors = [];

    /// <summary>Gets the snapshots that match the filter, the newest first.</summary>
    public IEnumerable<Snapshot> Candidates =>
        (
            all is SnapshotList list
                ? (filter.Hosts.Count == 0 ? list : list.OfHosts(filter.Hosts)).NewestFirst()
                : all.OrderByDescending(one => one.Time)
        ).Where(one => filter.Matches(one) && !one.Facts.IsSafetyCopy);

    /// <summary>Whether <see cref="Select"/> would take a snapshot instead of any older one.</summary>
    public bool Accepts(Snapshot snapshot) => SelectorFor(snapshot).Accepts(Narrowed(snapshot));

    public bool IsSuspect(Snapshot snapshot) => SelectorFor(snapshot).IsSuspect(snapshot);

    /// <param name="candidates">Some of the <see cref="Candidates"/>, in their order.</param>
    public SelectedSnapshot Select(IEnumerable<Snapshot> candidates)
    {
        List<Snapshot> newest = [];
        DateTimeOffset? accepted = null;
        foreach (var candidate in candidates.TakeWhile(one => !(one.Time < accepted)))
        {
            newest.Add(candidate);
            accepted ??= Accepts(candidate) ? candidate.Time : null;
        }

        if (newest is not [var first, ..])
            return new(null, []);
        var item = ControlCharacters.EscapeLine(directory.Length > 0 ? directory : first.Hostname);
        var selected = SelectorFor(first).Select(newest.Select(Narrowed), item);
        return selected with { Snapshot = newest.Find(one => one.Id == selected.Snapshot?.Id) };
    }

    /// <summary>For a directory on a role's disk, only the forks of that disk count, also in a manual backup.</summary>
    private Snapshot Narrowed(Snapshot snapshot) =>
        filter.Cluster?.VolumeOf(snapshot, directory) is { } volume
            ? snapshot with
            {
                Facts = snapshot.Facts with { Volumes = [volume], FileSystems = [] },
            }
            : snapshot;

    /// <summary>Forks apply only within their cluster, because another one may use the same names.</summary>
    private SnapshotSelector SelectorFor(Snapshot snapshot)
    {
        var cluster =
            filter.Cluster?.Made(snapshot) == true
                ? filter.Cluster.Selector with
                {
                    Now = filter.Now,
                }
                : new(filter.Now) { Cluster = snapshot.Facts.Cluster };
        if (_selectors.TryGetValue(cluster.Cluster ?? "", out var known))
            return known;
        return _selectors[cluster.Cluster ?? ""] = cluster.WithForksIn(
            cluster.Cluster is null ? [] : all.NewestOfEachSource()
        ) with
        {
            Tolerated = Objection.OtherCluster | Objection.InTrash | Objection.LacksData | Objection.Suspect,
            LastResort = Objection.InFuture,
            Known = all,
        };
    }
}
