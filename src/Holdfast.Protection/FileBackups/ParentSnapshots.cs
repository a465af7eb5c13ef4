using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.FileBackups;

/// <summary>The snapshots from which a file backup takes its unchanged files.</summary>
/// <param name="Earlier">The earlier snapshots of the same host, oldest first.</param>
/// <param name="Latest">The parent that the new snapshot records.</param>
/// <param name="ByPath">Each path's own parent, if the request asks for that.</param>
public sealed record ParentSnapshots(
    IReadOnlyList<Snapshot> Earlier,
    Snapshot? Latest,
    IReadOnlyDictionary<string, Snapshot?> ByPath
)
{
    internal static ParentSnapshots Choose(
        FileBackupRequest request,
        IReadOnlyList<string> paths,
        IReadOnlyList<Snapshot> snapshots,
        DateTimeOffset now
    )
    {
        // A job moves between nodes, whose clocks differ, so it also builds on a snapshot from the future.
        var notAfter = request.HasParentPerPath ? DateTimeOffset.MaxValue : request.Time ?? now;
        var earlier = snapshots.OfHost(request.Host).NotAfter(notAfter);
        Dictionary<string, Snapshot?> byPath = [];
        if (request.Force || request.Stream is not null)
            return new(earlier, null, byPath);
        if (request.Parent is { } name)
            return new(earlier, SnapshotChoice.Parse(name).Find(snapshots, SnapshotFilter.All), byPath);
        if (!request.HasParentPerPath)
            return new(earlier, LatestOf(earlier, paths), byPath);

        // Adding or removing one volume is no reason to read the others again.
        foreach (var path in paths)
            byPath[path] = earlier.NewestFirst().FirstOrDefault(snapshot => Contains(snapshot, path));
        return new(earlier, earlier.NewestFirst().FirstOrDefault(byPath.ContainsValue), byPath);
    }

    internal BackupRequest ApplyTo(BackupRequest walk) =>
        walk with
        {
            Sources = [.. walk.Sources.Select(one => one with { Parent = ByPath.GetValueOrDefault(one.Path)?.Tree })],
            Parent = Latest?.Tree,
            ParentBegan = ByPath.Values.Append(Latest).Min(snapshot => snapshot?.Began),
        };

    // A snapshot that missed everything would make the next backup read every file again.
    private static Snapshot? LatestOf(IReadOnlyList<Snapshot> snapshots, IReadOnlyList<string> paths)
    {
        var recorded = paths.Select(ByteText.ToRecorded).Order(StringComparer.Ordinal).ToList();
        return snapshots
            .NewestFirst()
            .FirstOrDefault(snapshot =>
                paths.Except(snapshot.Facts.MissedSources).Any()
                && snapshot.Paths.Order(StringComparer.Ordinal).SequenceEqual(recorded)
            );
    }

    private static bool Contains(Snapshot snapshot, string path) =>
        snapshot.Paths.Any(above => PathParts.IsIn(path, above))
        && !snapshot.Excludes.Contains(OtherVolumes.PatternOf(path), StringComparer.Ordinal)
        && !snapshot.Facts.MissedSources.Contains(PathParts.Clean(path));
}
