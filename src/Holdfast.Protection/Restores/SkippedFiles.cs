using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Recognizes the files in a restore target that the backup skipped, or would skip today.</summary>
internal sealed class SkippedFiles
{
    private readonly string _part;
    private readonly string _target;
    private readonly ILookup<string, SourceRoot> _roots;
    private readonly HashSet<string> _skipped;
    private readonly HashSet<string> _missed;
    private readonly SourceFilter _filter;
    private readonly long? _unrecordedBefore;

    /// <param name="part">The directory of the snapshot that is restored.</param>
    /// <param name="target">The absolute path that it is restored to.</param>
    public SkippedFiles(Snapshot snapshot, IEnumerable<SourceRoot> roots, string part, string target)
    {
        // The record of a rewritten snapshot is no longer complete, but what it lists was still skipped.
        var coverage = snapshot.Facts.Coverage;
        (_part, _target) = (part, target);
        _roots = roots.ToLookup(root => root.Location);
        _skipped = [.. coverage?.Skipped ?? []];
        _missed = [.. snapshot.Facts.MissedSources];
        _filter = new()
        {
            Excludes = new([.. snapshot.Excludes, .. coverage?.Excludes ?? []]),
            ExcludesIgnoringCase = new(coverage?.ExcludesIgnoringCase ?? [], ignoreCase: true),
            IfPresent = [.. (coverage?.Markers ?? []).Select(DirectoryTag.Parse)],
            LargerThan = coverage?.LargerThan,
        };
        if (SnapshotCoverage.Of(snapshot) is null && (snapshot.Facts.Node ?? snapshot.Hostname) == HostName.Current)
            _unrecordedBefore = snapshot.Began.ToUnixTimeSeconds();
    }

    /// <param name="path">A path below the target that the snapshot lacks, with a leading slash.</param>
    public bool Contains(string path, FileStat stat)
    {
        var location = ByteText.ToRecorded(PathParts.Clean(_part + path));
        var ancestors = PathParts.SelfAndAncestors(location).ToList();
        if (ancestors.Exists(_skipped.Contains) || _filter.LeavesOut(stat, null, parentIsOnSource: true))
            return true;

        var onDisk = PathParts.Clean(_target + path);
        var directory = LinuxPath.Of(stat.Type == NodeType.Directory ? onDisk : PathParts.Parent(onDisk));
        if (_filter.IfPresent.Any(marker => marker.Marks(directory)))
            return true;

        var root = ancestors.SelectMany(ancestor => _roots[ancestor]).FirstOrDefault();
        var original = root is null ? location : PathParts.Clean($"{root.Source}/{location[root.Location.Length..]}");
        if (_filter.LeavesOut(original) || PathParts.SelfAndAncestors(original).Any(_missed.Contains))
            return true;

        // A file that is in its original place and has not changed since before the backup must have been skipped.
        return original == ByteText.ToRecorded(onDisk) && stat.Changed.Seconds < _unrecordedBefore;
    }
}
