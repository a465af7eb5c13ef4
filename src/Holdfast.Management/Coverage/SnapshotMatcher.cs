using Holdfast.Management.Policies;
using Holdfast.Management.Repository.Rows;
using static Holdfast.Management.Coverage.ClusterTopology;

namespace Holdfast.Management.Coverage;

/// <summary>Decides whether a snapshot holds an item's data. Pure.</summary>
internal static class SnapshotMatcher
{
    private static readonly string[] Levels = ["live", "crash", "application"];

    public static string ManifestPath(string name, string id) => $"/holdfast-cluster/{name}/{id}/manifest.json";

    /// <summary>Whether a snapshot of files holds every path of an item.</summary>
    public static bool HoldsFiles(SnapshotContent content, DataItem item)
    {
        if (content.Facts.DatabaseBackup is not null)
            return false;
        for (var index = 0; index < item.Paths.Count; index++)
        {
            if (!HoldsFiles(content, item, item.Paths[index]))
                return false;
        }

        return item.Paths.Count > 0;
    }

    /// <summary>The consistency of the item's data. That of the whole snapshot is lower if it has other, live files.</summary>
    public static string ConsistencyOf(SnapshotContent content, DataItem item) =>
        content.Facts.PathConsistency is { } own
        && item.Paths.Count > 0
        && item.Paths.All(path => own.ContainsKey(path.Path))
            ? item.Paths.Select(path => own[path.Path]).MinBy(level => Array.IndexOf(Levels, level))!
            : content.Facts.Consistency;

    /// <summary>Why a snapshot of the item's place is not one of its present data; null if it is.</summary>
    public static string? ContentProblem(SnapshotContent content, DataItem item)
    {
        if (content.Facts.DatabaseId is { } saved && item.SystemId is { } current && saved != current)
            return $"is of the database with system identifier {saved}, but {item.Name} now has {current}";

        if (
            content.Facts.Source is { } origin
            && item is { IsRecorded: true, Paths: [var directory] }
            && Path.TrimEndingDirectorySeparator(origin) != directory.Path
        )
            return $"is of the data directory {origin}, and not of {directory.Path}";

        foreach (var data in item.Paths)
        {
            // A recovery keeps the file system's UUID, also on another device.
            if (
                data.Disk is { Uuid: { } uuid, Id: var id }
                && content.Facts.FileSystems?.GetValueOrDefault(id) is { } read
            )
            {
                if (read != uuid)
                    return $"is of file system {read}, but {id} now has {uuid}";
            }
            else if (
                data is { Disk: { } disk, Device: { } device }
                && content.Facts.Devices?.GetValueOrDefault(disk.Id) is { } former
                && former != device
            )
                return $"is of device {former}, but {disk.Id} is now {device}";
        }

        // A file backup records each database and each disk of a running VM. It knows nothing of one that came later.
        var recorded = content.Facts.PathConsistency;
        var missing = item
            .Paths.Where(data => recorded?.ContainsKey(data.Path) != true)
            .Where(data => content.Paths.Any(source => IsWithin(data.Path, source)))
            .ToList();
        var isExpected =
            item.Paths.Any(data => recorded?.ContainsKey(data.Path) == true)
            || (item.IsRecorded && content.Facts.Consistency is "crash" or "application");
        return item.NeedsConsistency && isExpected && missing is [var first, ..]
            ? $"has no record of {first.Path}"
            : null;
    }

    /// <summary>Why the files of a database or VM in such a snapshot may be torn; null if they are not.</summary>
    public static string? ConsistencyProblem(SnapshotContent content, DataItem item) =>
        !item.NeedsConsistency || content.Facts.DatabaseBackup is not null
            ? null
            : ConsistencyOf(content, item) switch
            {
                "application" => null,
                "crash" => item.RoleDisks.Count < 2 || item.RoleDisks.All(content.Facts.Volumes.Contains)
                    ? null
                    : "holds only some of the role's disks",
                "live" => "is a live copy of files that could change",
                _ => "is a copy of files whose consistency is unknown",
            };

    private static bool HoldsFiles(SnapshotContent content, DataItem item, DataPath data)
    {
        if (content.Facts.PathConsistency?.ContainsKey(data.Path) == true && WasInPlace(content, item, data))
            return true;

        var isHeld = data.Disk is { } disk && content.Facts.Volumes.Contains(disk.Id);
        for (var index = 0; index < content.Paths.Count; index++)
        {
            var source = content.Paths[index];
            if (
                Path.TrimEndingDirectorySeparator(source.AsSpan()).SequenceEqual(data.Path)
                && (isHeld || WasInPlace(content, item, data))
            )
                return true;

            // A source above the mount point may have stopped there. One of an unknown node may be another directory.
            isHeld |=
                IsWithin(data.Path, source)
                && IsWithin(source, data.Mount)
                && (data.Disk is not null || item.Node is not null)
                && WasInPlace(content, item, data);
        }

        return isHeld
            && content.Facts.SkippedPaths?.Any(skipped => IsWithin(data.Path, skipped)) != true
            && !content.Facts.Excludes.Any(pattern => Excludes(pattern, data.Path))
            && !(content.Facts.ExcludesIgnoringCase ?? []).Any(pattern =>
                Excludes(pattern.ToUpperInvariant(), data.Path.ToUpperInvariant())
            );
    }

    // Without the disk, a backup of that path read an empty mount point.
    private static bool WasInPlace(SnapshotContent content, DataItem item, DataPath data) =>
        data.Disk is { } disk
            ? data.IsOnClusterVolume || content.Attached.Contains(disk.Id)
            : item.Node is null || item.Node == content.Node;

    // Here * also matches slashes, so a doubtful pattern counts as excluding the path.
    private static bool Excludes(string pattern, string path)
    {
        var whole = (pattern.StartsWith('/') ? pattern : $"*/{pattern}")
            .Replace("/**/", "*/", StringComparison.Ordinal)
            .TrimEnd('/');
        return Pattern.Matches(whole, path) || Pattern.Matches($"{whole}/*", path) || whole.TrimEnd('*') == $"{path}/";
    }
}
