using System.Globalization;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>Renames kept versions back. To a sync, that is a change like any user's.</summary>
internal sealed class VersionRestorer(TreeRoot root, EndpointOptions options, string run)
{
    private readonly Dictionary<(string Bucket, ulong Inode), Dictionary<int, VersionRecord>> _manifests = [];
    private readonly TouchedPaths _touched = new(root);
    private readonly RenamedContent _renamed = new(root);

    // What a restore replaces is kept even where the sync keeps nothing.
    private readonly VersionKeeper _keeper = new(
        root,
        options.KeepVersionsDays > 0 ? options.KeepVersionsDays : EndpointOptions.DefaultKeepVersionsDays,
        options.Time,
        run
    );

    public List<OperationResult> Restore(IReadOnlyList<string> ids)
    {
        List<OperationResult> results = [.. ids.Select(Restore)];
        _touched.Flush();
        return results;
    }

    private OperationResult Restore(string id)
    {
        try
        {
            if (ParseId(id) is not { } slot)
                return SyncProblems.Failed(SyncProblems.VersionNotFound);
            using var home = TryOpenBucket(SyncPath.Root, slot);
            if (home is null || Find(home, slot) is not { } record)
                return SyncProblems.Failed(SyncProblems.VersionNotFound);
            using var bucket = TryOpenBucket(record.Volume, slot);

            // Whoever writes a manifest chooses which file is replaced, and the owners of new directories.
            if (!OwnDirectory.IsOwn(home) || !OwnDirectory.IsOwn(bucket ?? home))
                return SyncProblems.Failed(SyncProblems.ForeignVersion);
            var result = record.Former switch
            {
                null => bucket is null
                    ? SyncProblems.Failed(SyncProblems.VersionNotFound)
                    : RestoreFile(new(bucket, slot.FileName), record),
                _ when UndoMarks.ReadRestored(home, slot) is not null => SyncProblems.Failed(
                    SyncProblems.VersionNotFound
                ),
                { Change: KeptChange.Renamed } former => RestoreRenamed(slot, record, former),
                { Change: KeptChange.Permissions } former => RestorePermissions(record, former),
                var directory => RestoreDirectory(record, directory),
            };
            if (result.Outcome != OperationOutcome.Applied)
                return result with { Problem = result.Problem ?? SyncProblems.PathChanged };

            var unmarked = MarkRestored(record.Former is null ? bucket! : home, slot);
            return result with { Problem = result.Problem ?? unmarked };
        }
        catch (LinuxError error)
        {
            return error.IsVanished ? SyncProblems.Failed(SyncProblems.RestoreBlocked) : SyncProblems.ResultOf(error);
        }
    }

    private static VersionSlot? ParseId(string id) =>
        id.Split('.') is [var bucket, var digits]
        && VersionStore.ParseBucket(bucket) is not null
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new(bucket, number)
            : null;

    private Descriptor? TryOpenBucket(SyncPath volume, VersionSlot slot) =>
        VersionStore.TryOpenBucket(root, volume, slot.Bucket);

    private VersionRecord? Find(Descriptor bucket, VersionSlot slot)
    {
        // By inode and not by name, which another directory can take between two calls.
        var key = (slot.Bucket, DiskStat.Of(bucket).Identity.Inode);
        if (!_manifests.TryGetValue(key, out var records))
            _manifests[key] = records = VersionManifest.Read(bucket);
        return records.GetValueOrDefault(slot.Number) is { Path.IsRoot: false } record ? record : null;
    }

    private OperationResult RestoreFile(Location kept, VersionRecord record)
    {
        if (kept.TryStat()?.Kind is not (EntryKind.File or EntryKind.Symlink))
            return SyncProblems.Failed(SyncProblems.VersionNotFound);
        var lost = EnsureDirectories(record);
        var result = Place(kept, record);
        return result.Outcome == OperationOutcome.Applied ? result with { Problem = lost ?? result.Problem } : result;
    }

    private OperationResult RestoreRenamed(VersionSlot slot, VersionRecord record, FormerEntry former)
    {
        using var bucket = _keeper.OpenBucket(record.Volume, slot.Bucket);
        var copy = new Location(bucket, slot.FileName + ".copy");
        try
        {
            if (!_renamed.TryCopy(former, copy, out var lost))
                return SyncProblems.Failed(SyncProblems.RenamedContentGone(former.MovedTo));
            var result = RestoreFile(copy, record);
            return result.Outcome == OperationOutcome.Applied
                ? result with
                {
                    Problem = result.Problem ?? lost,
                }
                : result;
        }
        finally
        {
            copy.Discard();
        }
    }

    private OperationResult RestoreDirectory(VersionRecord record, FormerEntry former)
    {
        var lost = EnsureDirectories(record);
        var own = EnsureDirectory(record.Path, former.Metadata, record.Volume);
        using var restored = root.OpenDirectory(record.Path);
        return new(OperationOutcome.Applied, Problem: lost ?? own);
    }

    private OperationResult RestorePermissions(VersionRecord record, FormerEntry former)
    {
        using var parent = root.TryOpenDirectory(record.Path.Parent);
        var target = new Location(parent!, record.Path.Name);
        if (parent is null || target.TryStat() is not { } stat || stat.Kind != former.Kind)
            return new(OperationOutcome.Stale);

        var current = MetadataReader.Read(target, stat);
        var wanted = former.Metadata with { ModifiedNanoseconds = current.ModifiedNanoseconds };
        var safe = stat.Kind == EntryKind.File ? MetadataReader.WithoutUnstoredPrivileges(wanted, current) : wanted;
        _keeper.Reserve([record with { Former = former with { Metadata = current } }]);
        _touched.Add(record.Path, record.Volume);
        var lost = MetadataApplier.Apply(target, stat.Identity.Inode, safe);
        return new(
            OperationOutcome.Applied,
            Problem: lost ?? (safe == wanted ? null : SyncProblems.PrivilegesNotRestored)
        );
    }

    private OperationResult Place(Location kept, VersionRecord record)
    {
        using var parent = new WritableDirectory(root, record.Path.Parent);
        _touched.AddDirectory(record.Path.Parent, record.Volume, parent.Stat);
        var target = parent.Locate(record.Path);
        if (target.TryStat() is not { } current)
            return new(kept.TryMoveTo(target) ? OperationOutcome.Applied : OperationOutcome.Stale);
        if (current.Kind is not (EntryKind.File or EntryKind.Symlink))
            return SyncProblems.Failed(SyncProblems.RestoreBlocked);

        var opens = current.Kind == EntryKind.File && IsMoreOpen(kept, MetadataReader.Read(target, current));
        var slot = _keeper.Reserve([record with { WasDeleted = false, Former = null }])[0];
        using var bucket = _keeper.OpenBucket(record.Volume, slot.Bucket);
        using var replacer = new FileReplacer(record.Path, target, current.Identity, new(bucket, slot.FileName));
        var outcome = replacer.Replace(kept, isPrivate: true) ? OperationOutcome.Applied : OperationOutcome.Stale;
        var warning = opens && outcome == OperationOutcome.Applied ? SyncProblems.RestoredMoreOpen : null;
        return SyncProblems.WithRescue(new(outcome, Problem: warning), replacer.Rescued);
    }

    private static bool IsMoreOpen(Location kept, EntryMetadata replaced) =>
        kept.Stat() is { Kind: EntryKind.File } stat
        && MetadataReader.Read(kept, stat) is var restored
        && AccessIntersection.Restrict(restored, replaced) != restored;

    private SyncProblem? MarkRestored(Descriptor bucket, VersionSlot slot)
    {
        try
        {
            UndoMarks.WriteRestored(bucket, slot, options.Time.GetUtcNow());
            return null;
        }
        catch (LinuxError error)
        {
            return new(
                "sync.undo-unrecorded",
                $"The restore cannot be recorded ({error.Message}). Do not repeat this undo."
            );
        }
    }

    // Returns a warning if a new directory did not get its owner, mode or attributes.
    private SyncProblem? EnsureDirectories(VersionRecord record)
    {
        SyncProblem? warning = null;
        foreach (var (directory, metadata) in record.Path.Ancestors().Zip(record.Ancestors).Reverse())
        {
            if (EnsureDirectory(directory, metadata, record.Volume) is { } lost)
                warning ??= lost with { Message = $"Directory {directory}: {lost.Message}" };
        }

        return warning;
    }

    private SyncProblem? EnsureDirectory(SyncPath path, EntryMetadata metadata, SyncPath volume)
    {
        using var existing = root.TryOpenDirectory(path);
        if (existing is not null)
            return null;
        using var parent = new WritableDirectory(root, path.Parent);
        var location = parent.Locate(path);
        if (!location.TryCreateDirectory(OwnDirectory.DirectoryMode))
            return null;
        _touched.AddDirectory(path.Parent, volume, parent.Stat);
        var stat = location.Stat();
        _touched.Add(path, volume);

        // Records of release c1d8ed89 have no time.
        var modified = metadata.ModifiedNanoseconds == 0 ? stat.Identity.Modified : metadata.ModifiedNanoseconds;
        return MetadataApplier.Apply(location, stat.Identity.Inode, metadata with { ModifiedNanoseconds = modified });
    }
}
