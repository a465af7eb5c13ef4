using System.Globalization;
using System.Text;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>A name in the layout: a snapshot, a link, or else a directory of further names.</summary>
internal sealed record LayoutEntry(Snapshot? Snapshot = null, string? LinkTarget = null)
{
    public OrderedDictionary<string, LayoutEntry> Children { get; } = [];
}

/// <summary>Arranges snapshots as <c>restic mount</c> does.</summary>
internal static class MountLayout
{
    private const int MaxNameBytes = 255;
    private const string Latest = "latest";

    public static LayoutEntry Build(IEnumerable<Snapshot> snapshots, SnapshotFilter filter)
    {
        var all = snapshots
            .Where(filter.Matches)
            .OrderBy(one => one.Time)
            .ThenBy(one => one.Id, StringComparer.Ordinal)
            .ToList();
        var ids = new LayoutEntry();
        foreach (var snapshot in all)
            Add(ids, snapshot.ShortId, snapshot);

        var root = new LayoutEntry();
        root.Children["hosts"] = Grouped(all, snapshot => [snapshot.Hostname], filter);
        root.Children["ids"] = ids;
        root.Children["snapshots"] = ByTime(all, filter);
        root.Children["tags"] = Grouped(all, snapshot => snapshot.Tags, filter);
        return root;
    }

    private static LayoutEntry Grouped(
        List<Snapshot> all,
        Func<Snapshot, IEnumerable<string>> names,
        SnapshotFilter filter
    )
    {
        var directory = new LayoutEntry();
        var groups =
            from snapshot in all
            from name in names(snapshot).Select(FileName).Distinct()
            group snapshot by name;
        foreach (var group in groups)
            directory.Children[group.Key] = ByTime([.. group], filter);
        return directory;
    }

    private static LayoutEntry ByTime(List<Snapshot> snapshots, SnapshotFilter filter)
    {
        var directory = new LayoutEntry();
        var names = snapshots.ToDictionary(one => one.Id, one => Add(directory, TimeName(one.Time), one));
        var latest = new LatestSnapshot(snapshots, filter);
        if (latest.Select(latest.Candidates).Snapshot is { } newest)
            directory.Children[Latest] = new(LinkTarget: names[newest.Id]);
        return directory;
    }

    private static string Add(LayoutEntry directory, string name, Snapshot snapshot)
    {
        var unique = name;
        for (var number = 1; !directory.Children.TryAdd(unique, new(snapshot)); number++)
            unique = $"{name}-{number}";
        return unique;
    }

    private static string TimeName(DateTimeOffset time) =>
        time.ToString(
            time.Offset == TimeSpan.Zero ? "yyyy-MM-dd'T'HH:mm:ss'Z'" : "yyyy-MM-dd'T'HH:mm:sszzz",
            CultureInfo.InvariantCulture
        );

    // A tag or a host name can be any text. Those that become the same name share a directory.
    private static string FileName(string text)
    {
        if (text is "" or "." or "..")
            return text == ".." ? "__" : "_";
        var bytes = Encoding.UTF8.GetBytes(text.Replace('/', '_').Replace('\0', '_'));
        return ByteText.Decode(bytes.AsSpan(0, Math.Min(bytes.Length, MaxNameBytes)));
    }
}
