using System.Globalization;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>Lists the kept versions of a tree, and what hides others. It needs neither an index nor a lock.</summary>
internal sealed class VersionListing(TreeRoot root, VersionQuery query)
{
    private readonly List<KeptVersion> _versions = [];
    private readonly List<(VersionRecord Record, DateTimeOffset At)> _restored = [];
    private readonly HashSet<SyncProblem> _problems = [];

    // Permissions that matter only for a file that is restored first.
    private readonly List<KeptVersion> _dormant = [];
    private int _removed;

    /// <summary>Returns the newest first.</summary>
    public static VersionPage Read(TreeRoot root, VersionQuery query, CancellationToken cancellationToken)
    {
        var lastRun = query.LastRun ? UndoMarks.ReadLastRun(root) : null;
        if (lastRun?.BurstStart is { } start && !(query.Since > start))
            query = query with { Since = start };
        var listing = new VersionListing(root, query);
        using var store = OwnDirectory.TryOpen(root.Directory, VersionStore.PathOf(SyncPath.Root));
        foreach (var bucket in store is null ? [] : DirectoryListing.Read(store))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (VersionStore.ParseBucket(bucket) is not { } parsed || parsed.End < query.Since)
                continue;
            if (query.LastRun && new VersionSlot(bucket, 0).Run != lastRun?.Run)
                continue;
            using var home = OwnDirectory.TryOpen(store!, bucket);
            if (home is not null)
                listing.AddBucket(home, bucket);
        }

        return listing.ToPage();
    }

    private static IEnumerable<int> NumbersIn(Descriptor bucket) =>
        DirectoryListing
            .Read(bucket)
            .Select(name => int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : -1)
            .Where(number => number >= 0);

    private void AddBucket(Descriptor home, string bucket)
    {
        // A record is written before its file is moved, so the files are listed first.
        var files = NumbersIn(home).ToList();
        var records = VersionManifest.Read(home);
        if (!files.TrueForAll(records.ContainsKey) || (records.Count > 0 && records.Keys.Max() >= records.Count))
            _problems.Add(SyncProblems.ManifestDamaged(bucket));

        foreach (var volume in records.Where(pair => IsSelected(pair.Value)).GroupBy(pair => pair.Value.Volume))
        {
            using var store = OwnDirectory.TryOpen(root.Directory, VersionStore.PathOf(volume.Key));
            using var directory = store is null ? null : OwnDirectory.TryOpen(store, bucket);
            if (store is null && volume.Any(pair => pair.Value.Former is null))
                _problems.Add(SyncProblems.VersionsUnavailable(volume.Key));
            foreach (var (number, record) in volume.OrderBy(pair => pair.Key))
            {
                if (record.Former is { } former)
                    AddFormer(home, new(bucket, number), record, former);
                else if (directory is not null)
                    Add(directory, new(bucket, number), record);
            }
        }
    }

    private bool IsSelected(VersionRecord record) =>
        (record.Path == query.Path || record.Path.IsBeneath(query.Path)) && !(record.KeptAt < query.Since);

    private static KeptVersion Describe(
        VersionSlot slot,
        VersionRecord record,
        EntryKind kind,
        long size,
        long modified
    ) =>
        new()
        {
            Id = slot.Id,
            Run = slot.Run,
            Path = record.Path,
            Kind = kind,
            Size = kind == EntryKind.File ? size : 0,
            Modified = DateTimeOffset.UnixEpoch.AddTicks(modified / 100),
            KeptAt = record.KeptAt,
            WasDeleted = record.WasDeleted,
            Change = record.Former?.Change ?? KeptChange.Content,
        };

    private void Add(Descriptor bucket, VersionSlot slot, VersionRecord record)
    {
        if (new Location(bucket, slot.FileName).TryStat() is { Kind: EntryKind.File or EntryKind.Symlink } stat)
            _versions.Add(Describe(slot, record, stat.Kind, stat.Identity.Size, stat.Identity.Modified));
        else if (UndoMarks.ReadRestored(bucket, slot) is { } restoredAt)
            _restored.Add((record, restoredAt));
        else if ((query.LastRun || query.Since is not null) && UndoMarks.WasRemoved(bucket, slot))
            _removed++;
    }

    // A record precedes its change, which may have failed. So only a difference from the tree is listed.
    private void AddFormer(Descriptor home, VersionSlot slot, VersionRecord record, FormerEntry former)
    {
        if (UndoMarks.ReadRestored(home, slot) is { } restoredAt)
        {
            _restored.Add((record, restoredAt));
            return;
        }

        using var parent = root.TryOpenDirectory(record.Path.Parent);
        var location = new Location(parent!, record.Path.Name);
        var found =
            parent is not null && location.TryStat() is { } stat && stat.Kind == former.Kind ? stat : (DiskStat?)null;
        var differs = former.Change switch
        {
            KeptChange.Permissions => found is { } now
                && !MetadataReader.Read(location, now).EqualsExceptTime(former.Metadata),
            KeptChange.Renamed => (found?.Identity.Size, found?.Identity.Modified)
                != (former.Size, former.Metadata.ModifiedNanoseconds),
            _ => found is null,
        };
        if (differs || former.Change == KeptChange.Permissions)
            (differs ? _versions : _dormant).Add(
                Describe(slot, record, former.Kind, former.Size, former.Metadata.ModifiedNanoseconds)
            );
    }

    // Old permissions say nothing about the content.
    private static bool Undoes(VersionRecord restored, DateTimeOffset at, KeptVersion later) =>
        restored.KeptAt <= later.KeptAt
        && later.KeptAt <= at
        && (restored.Former?.Change != KeptChange.Permissions || later.Change == KeptChange.Permissions);

    private VersionPage ToPage()
    {
        var contents = _versions
            .Where(version => version.Change != KeptChange.Permissions)
            .ToLookup(version => version.Path);
        _versions.AddRange(
            _dormant.Where(one => contents[one.Path].Any(later => later.Kind == one.Kind && later.KeptAt > one.KeptAt))
        );
        if (_removed > 0)
            _problems.Add(SyncProblems.VersionsMissing(_removed));

        var restored = _restored.ToLookup(one => one.Record.Path);
        var versions = _versions.Select(version =>
            restored[version.Path].Any(one => Undoes(one.Record, one.At, version))
                ? version with
                {
                    IsUndone = true,
                }
                : version
        );
        return new([.. versions.Reverse().OrderByDescending(version => version.KeptAt)], [.. _problems]);
    }
}
