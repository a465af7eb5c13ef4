using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Finds the few snapshots or jobs that may hold an item, so that not every pair is compared. Pure.</summary>
internal sealed class ContentIndex<T>(IReadOnlyList<T> all, Func<T, SnapshotContent> contentOf)
{
    // Paths, disks, hosts and nodes share one table: a collision only adds a candidate.
    private readonly ILookup<string, int> _byName = all.Index()
        .SelectMany(entry => NamesOf(contentOf(entry.Item)), (entry, name) => (name, entry.Index))
        .ToLookup(entry => entry.name, entry => entry.Index);

    /// <summary>Returns the entries that share a name with an item, in their original order.</summary>
    /// <param name="hosts">Further hosts whose entries are wanted.</param>
    public IEnumerable<T> Near(DataItem item, IEnumerable<string>? hosts = null)
    {
        List<string?> names = [.. item.BackupNames, .. hosts ?? [], MachineOn(item.Node)];
        if (item.Paths is [var first, ..])
        {
            names.Add(first.Disk?.Id);
            for (var path = first.Path; path is not null; path = Path.GetDirectoryName(path))
                names.Add(path);
        }

        return names.OfType<string>().SelectMany(name => _byName[name]).Distinct().Order().Select(index => all[index]);
    }

    private static string MachineOn(string? node) => $"machine@{node}";

    private static IEnumerable<string> NamesOf(SnapshotContent content) =>
        [
            content.Host,
            .. content.Paths.Select(Path.TrimEndingDirectorySeparator),
            .. content.Facts.Volumes,
            .. content.Facts.PathConsistency?.Keys ?? [],
            .. content.Facts.Machine ? [MachineOn(content.Node)] : (string[])[],
        ];
}
