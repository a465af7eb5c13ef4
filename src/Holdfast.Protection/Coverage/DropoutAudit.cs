using Holdfast.Linux.Mounts;
using Holdfast.Model.Points;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Coverage;

/// <summary>Finds the data below a source that its last backup had, and that nobody deleted or excluded.</summary>
/// <remarks>Create it before the walk, because a mount can go or return meanwhile.</remarks>
internal sealed class DropoutAudit(IBlobSource vault, FileBackupRequest request, IEnumerable<Snapshot> earlier)
{
    private readonly SourceFilter _filter = request.Trees.Filter;
    private readonly IReadOnlyList<MountedFileSystem> _tableBefore = MountTable.Read();
    private readonly SourceHistory _history = new(
        vault,
        earlier.Where(one => one.Facts is { Coverage: not null, IsSafetyCopy: false }),
        request.Trees.Filter
    );

    public bool StaysOnOneFileSystem => _filter.OneFileSystem || request.VolumeSnapshots?.ExcludesOtherVolumes == true;

    /// <param name="missed">The sources that the backup missed altogether. Their dropouts stay as they were.</param>
    /// <returns>The mounts to record, and the dropouts that are open now.</returns>
    public async Task<(List<string> Mounts, List<Dropout> Dropouts)> RunAsync(
        CoverageRecorder coverage,
        IReadOnlyCollection<string> missed,
        CancellationToken token
    )
    {
        var table = MountTable.Read();
        List<string> mounts = [];
        List<Dropout> dropouts = [.. missed.SelectMany(OpenIn)];
        foreach (var source in coverage.Sources.Where(one => one.Type == NodeType.Directory && !coverage.IsNested(one)))
        {
            if (missed.Contains(source.Path) || BytePaths.Resolve(source.Path) is not { } real)
                continue;

            // A machine backup has each volume as a source of its own.
            var counted = request.Machine is null ? DataMounts.In(_tableBefore, request.OwnMountPoints) : [];
            mounts.AddRange(Below(counted).Where(path => !IsExcluded(path)));
            if (_history.BaselineOf(source.Path) is not { } last)
                continue;

            var skipped = coverage.DroppedPaths.Below(source.Location).Select(one => (PathOf(one.Location), one.Rule));
            var covered = Below(StaysOnOneFileSystem ? OtherVolumes.Below(table, [real]) : []);
            List<(string Path, SkipRule Rule)> skips =
            [
                .. skipped,
                .. covered.Where(path => !IsExcluded(path)).Select(path => (path, SkipRule.FileSystem)),
            ];
            HashSet<string> before = [.. Below(_tableBefore.Select(one => one.Target))];
            HashSet<string> after = [.. Below(table.Select(one => one.Target))];
            List<Dropout> open = [];
            var known = OpenIn(source.Path).ToList();
            var recorded =
                from path in last.Facts.Mounts
                where PathParts.IsIn(path, source.Path)
                select new Dropout(path, IsMount: true, last.Time, last.ShortId);
            foreach (var one in known.Concat(recorded).OrderBy(one => one.Path.Length))
            {
                // Nothing can be seen below a lost mount, and what was there need not return with it.
                var isHidden = open.Exists(outer => outer.IsMount && PathParts.IsIn(one.Path, outer.Path));
                var isGone = isHidden || (one.IsMount ? IsAbsent(one.Path) : IsSkipped(one.Path));
                if (isGone && (known.Contains(one) || await HasLeftAsync(one.Path, isHidden)))
                    open.Add(one);
            }

            dropouts.AddRange(open);
            var left = new SkippedPaths();
            foreach (var (path, _) in skips.Where(skip => HadSameRule(last.Facts.Coverage!, skip.Rule)))
            {
                if (await _history.LevelAtAsync(source.Path, path, token) == ContentLevel.Data)
                    left.Add(path);
            }

            dropouts.AddRange(
                from path in left.ToList()
                where !open.Exists(one => PathParts.IsIn(path, one.Path))
                select new Dropout(path, IsMount: false, last.Time, last.ShortId)
            );

            string PathOf(string location) => Join(source.Path, location, source.Location);

            IEnumerable<string> Below(IEnumerable<string> targets) =>
                targets.Where(one => DeviceMounts.IsBelow(one, real)).Select(one => Join(source.Path, one, real));

            bool IsSkipped(string path) => skips.Exists(skip => PathParts.IsIn(skip.Path, path));

            async Task<bool> HasLeftAsync(string path, bool isHidden) =>
                (isHidden || after.Contains(path) || DirectoryListing.HasNoFiles(path))
                && await _history.LevelAtAsync(source.Path, path, token) > ContentLevel.None;

            bool IsAbsent(string path) =>
                !(before.Contains(path) && after.Contains(path)) && !IsExcluded(path) && BytePaths.IsDirectory(path);
        }

        return (
            [.. mounts.Order(StringComparer.Ordinal)],
            request.AcceptsChange ? [] : [.. dropouts.DistinctBy(one => one.Path)]
        );
    }

    private static string Join(string source, string path, string root) =>
        ByteText.ToRecorded(PathParts.Clean($"{source}/{path[root.Length..]}"));

    private IEnumerable<Dropout> OpenIn(string source) =>
        (_history.BaselineOf(source)?.Facts.Dropouts ?? []).Where(one => PathParts.IsIn(one.Path, source));

    // The second form matches DIRECTORY/*, which leaves the directory itself.
    private bool IsExcluded(string path) => _filter.LeavesOut(path) || _filter.LeavesOut($"{path}/\u0001");

    // A rule that is new, or stricter than before, is somebody's decision.
    private bool HadSameRule(SnapshotCoverage last, SkipRule rule) =>
        rule switch
        {
            SkipRule.Size => last.LargerThan <= _filter.LargerThan,
            SkipRule.Marker => _filter.IfPresent.All(tag => last.Markers.Contains($"{tag.FileName}:{tag.Header}")),
            _ => last.OneFileSystem,
        };
}
