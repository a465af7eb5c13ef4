using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Copying;

/// <summary>Decides whether a vault holds enough to seed another one with, and what goes on the disk.</summary>
/// <remarks>
/// A seed is the state from which the far side is kept up to date over a thin line. It is of use only when every later change has its base there.
/// So it holds every chain of every cluster in the vault, and a full backup of every node and every shared volume.
/// </remarks>
public static class SeedPlanner
{
    /// <summary>Plans.</summary>
    /// <param name="snapshots">All snapshots of the source; those in the trash and safety copies do not count.</param>
    /// <param name="nodes">The nodes that are protected; empty for all that have a backup.</param>
    /// <param name="sharedVolumes">The ids of the shared volumes that are protected, <c>ROLE/RESOURCE</c>; empty for all that a backup has seen.</param>
    public static SeedPlan Plan(IReadOnlyList<Snapshot> snapshots, IReadOnlyList<string> nodes, IReadOnlyList<string> sharedVolumes, DateTimeOffset now)
    {
        var selector = new SnapshotSelector(now);
        var kept = snapshots.Where(IsKept).ToList();
        var eligible = snapshots.Where(selector.Accepts).OrderBy(snapshot => snapshot.Time).ToList();
        var full = eligible.Where(snapshot => snapshot.Facts.Type == SnapshotType.Full).ToList();
        List<Snapshot> bases = [];
        List<SeedGap> gaps = [];
        foreach (var node in nodes.Count > 0 ? nodes : Sorted(kept.Select(NodeOf).OfType<string>()))
        {
            if (full.FindLast(snapshot => NodeOf(snapshot) == node) is { } newest) bases.Add(newest);
            else gaps.Add(new SeedGap.NoBaseOfNode(node));
        }

        foreach (var volume in sharedVolumes.Count > 0 ? sharedVolumes : Sorted(kept.SelectMany(snapshot => snapshot.Facts.SharedVolumes)))
        {
            if (full.FindLast(snapshot => snapshot.Facts.Volumes.Contains(volume)) is { } newest)
            {
                bases.Add(newest);
                gaps.AddRange(ClustersWithout(volume, eligible).Select(cluster => new SeedGap.NoBaseOfVolume(volume, cluster)));
            }
            else gaps.Add(new SeedGap.NoBaseOfVolume(volume));
        }

        // What came after the oldest base belongs to the same state: without it the line would carry it.
        var oldest = bases.Count == 0 ? DateTimeOffset.MaxValue : bases.Min(snapshot => snapshot.Time);
        List<Snapshot> taken = [];
        List<string> warnings = [];
        foreach (var chain in SeedChain.Of(snapshots))
        {
            var start = chain.FindStart(selector);
            var wanted = chain.Snapshots.Where(snapshot => start is null || snapshot.Time >= start.Time || snapshot.Time >= oldest).ToList();
            taken.AddRange(wanted.Where(selector.Accepts));
            warnings.AddRange(selector.SkipWarnings(wanted, chain.Name));
            if (chain.FindBase(selector) is { } own) bases.Add(own);
            if (start is null && chain.Snapshots.LastOrDefault(IsKept) is { } unusable)
                gaps.Add(new SeedGap.NoUsableSnapshot(chain.Name, $"{unusable.ShortId}: {selector.Objections(unusable).First()}"));
        }

        if (taken.Count + gaps.Count == 0) gaps.Add(new SeedGap.NoSnapshot());
        return new([.. taken.OrderBy(snapshot => snapshot.Time)], [.. bases.DistinctBy(snapshot => snapshot.Id)], gaps) { Warnings = warnings };
    }

    private static bool IsKept(Snapshot snapshot) => snapshot.DeleteAfter() is null && !snapshot.Facts.IsSafetyCopy;

    private static List<string> Sorted(IEnumerable<string> names) => [.. names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    // Another cluster's volume of the same name is another volume. A snapshot that names no cluster may be of any.
    private static List<string> ClustersWithout(string volume, List<Snapshot> eligible)
    {
        var holders = eligible.Where(snapshot => snapshot.Facts.Volumes.Contains(volume)).Select(snapshot => snapshot.Facts.Cluster).ToHashSet();
        var owners = eligible.Where(snapshot => snapshot.Facts.SharedVolumes.Contains(volume)).Select(snapshot => snapshot.Facts.Cluster);
        return holders.Contains(null) ? [] : Sorted(owners.Except(holders).OfType<string>());
    }

    // Whose own files are in it. Who only went on with the chain of a shared volume has nothing there that it would need a base of.
    private static string? NodeOf(Snapshot snapshot) => snapshot.Facts.Rest is SnapshotRest.None or SnapshotRest.Shared ? null : snapshot.Facts.Node ?? snapshot.Hostname;
}
