using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>Separates the snapshots of databases or file systems that had the same name (ADR 151). Pure.</summary>
public static class DataChains
{
    /// <summary>Returns the file systems of a role's disks, or that of a device in an image.</summary>
    public static IEnumerable<(string Name, string Id)> FileSystemsOf(Snapshot snapshot) =>
        snapshot is { Paths: [var path], Facts.Volumes: [var id, ..] }
        && path.StartsWith("/dev/", StringComparison.Ordinal)
            ? [(path, id)]
            : snapshot.Facts.FileSystems;

    /// <summary>Splits a group by the identity of its data. The chain of the newest snapshot comes first.</summary>
    /// <param name="identify">Returns the name and ID of each database or file system in a snapshot.</param>
    internal static IEnumerable<SnapshotGroup> Split(
        SnapshotGroup group,
        Func<Snapshot, IEnumerable<(string Name, string Id)>> identify
    )
    {
        var reused = group
            .Snapshots.SelectMany(identify)
            .Distinct()
            .GroupBy(data => data.Name)
            .Where(ids => ids.Count() > 1);
        var current = reused.Select(ids => ids.First()).ToDictionary();
        if (current.Count == 0)
            return [group];

        // From new to old, so that a snapshot of an earlier release, which has no ID, joins the chain that follows it.
        List<(string Data, Snapshot Snapshot)> labelled = [];
        foreach (var snapshot in group.Snapshots)
        {
            foreach (var (name, id) in identify(snapshot).Where(data => current.ContainsKey(data.Name)))
                current[name] = id;
            labelled.Add((string.Join(", ", current.Select(data => $"{data.Key} with ID {data.Value}")), snapshot));
        }

        return labelled
            .GroupBy(one => one.Data, one => one.Snapshot)
            .Select(chain => new SnapshotGroup(group.Key with { Data = chain.Key }, [.. chain]));
    }
}
