using System.Globalization;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>Renames kept versions back. To a sync, that is a change like any user's.</summary>
internal sealed class VersionRestorer(TreeRoot root, EndpointOptions options)
{
    private readonly Dictionary<string, List<VersionRecord>> _manifests = [];
    private readonly TouchedPaths _touched = new(root);

    // What a restore replaces is kept even where the sync keeps nothing.
    private readonly VersionKeeper _keeper = new(
        root,
        options.KeepVersionsDays > 0 ? options.KeepVersionsDays : EndpointOptions.DefaultKeepVersionsDays,
        options.Time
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
            if (Find(id) is not var (slot, record))
                return SyncProblems.Failed(SyncProblems.VersionNotFound);
            using var bucket = OwnDirectory.TryOpen(
                root.Directory,
                $"{VersionStore.PathOf(record.Volume)}/{slot.Bucket}"
            );
            var kept = new Location(bucket!, slot.FileName);
            return bucket is not null && kept.TryStat()?.Kind is EntryKind.File or EntryKind.Symlink
                ? Restore(kept, record)
                : SyncProblems.Failed(SyncProblems.VersionNotFound);
        }
        catch (LinuxError error)
        {
            return error.IsVanished ? SyncProblems.Failed(SyncProblems.RestoreBlocked) : SyncProblems.ResultOf(error);
        }
    }

    private (VersionSlot Slot, VersionRecord Record)? Find(string id)
    {
        if (
            id.Split('.') is not [var bucket, var digits]
            || VersionStore.ParseBucket(bucket) is null
            || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        )
            return null;
        if (!_manifests.TryGetValue(bucket, out var records))
            _manifests[bucket] = records = VersionManifest.Read(root, bucket);
        return number < records.Count && !records[number].Path.IsRoot ? (new(bucket, number), records[number]) : null;
    }

    private OperationResult Restore(Location kept, VersionRecord record)
    {
        foreach (var directory in record.Path.Ancestors().Reverse())
            EnsureDirectory(directory, record);
        using var parent = new WritableDirectory(root, record.Path.Parent);
        _touched.AddDirectory(record.Path.Parent, record.Volume, parent.Stat);
        var target = parent.Locate(record.Path);
        if (target.TryStat() is not { } current)
            return new(kept.TryMoveTo(target) ? OperationOutcome.Applied : OperationOutcome.Stale);
        if (current.Kind is not (EntryKind.File or EntryKind.Symlink))
            return SyncProblems.Failed(SyncProblems.RestoreBlocked);

        var slot = _keeper.Reserve([record with { WasDeleted = false }])[0];
        using var bucket = _keeper.OpenBucket(record.Volume, slot.Bucket);
        using var replacer = new FileReplacer(target, current.Identity, new(bucket, slot.FileName));
        return new(replacer.Replace(kept, isPrivate: true) ? OperationOutcome.Applied : OperationOutcome.Stale);
    }

    private void EnsureDirectory(SyncPath path, VersionRecord record)
    {
        using var existing = root.TryOpenDirectory(path);
        if (existing is not null)
            return;
        using var parent = new WritableDirectory(root, path.Parent);
        var location = parent.Locate(path);
        if (!location.TryCreateDirectory(OwnDirectory.DirectoryMode))
            return;
        _touched.AddDirectory(path.Parent, record.Volume, parent.Stat);
        var stat = location.Stat();
        MetadataApplier.Apply(
            location,
            stat.Identity.Inode,
            record.Parent with
            {
                ModifiedNanoseconds = stat.Identity.Modified,
            }
        );
    }
}
