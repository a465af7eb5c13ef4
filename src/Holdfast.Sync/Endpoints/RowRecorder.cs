using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Records the endpoint's own changes with the stat identity that they leave, so that they do not echo. If a user was
/// faster, the row gets the identity that was expected, and the next examination finds the user's change.
/// </summary>
internal sealed class RowRecorder(Replica replica, FileIndex index)
{
    public LinkRefresher Links { get; } = new(replica.Root, index);

    public IndexRow Tombstone(SyncPath path, VersionVector version, bool isResolution) =>
        Append(new(SyncEntry.Missing(path) with { Version = version }), isResolution);

    /// <summary>Records a staged file that was renamed to its place.</summary>
    public IndexRow Placed(Location target, IndexRow staged, bool isResolution)
    {
        if (staged.Kind == EntryKind.Directory && WritableDirectory.IsReadOnly(staged.Entry.Metadata.Mode))
            return Update(target, staged, staged.Entry, isResolution).Row;
        if (target.TryStat() is not { } stat || !IsUntouched(target, stat, staged))
            return Append(staged, isResolution);

        // A write in this clock tick would be invisible only if the file's mtime is already that recent.
        var isRacy =
            staged.Kind == EntryKind.File && (staged.IsRacy || RacyFiles.IsRacy(stat.Identity.Modified, replica.Time));
        return Append(Describe(staged.Entry, stat, staged.OnDisk) with { IsRacy = isRacy }, isResolution);
    }

    /// <summary>Gives an existing file an entry's metadata, and records it under the entry's path.</summary>
    public (IndexRow Row, SyncProblem? Warning) Update(
        Location target,
        IndexRow before,
        SyncEntry entry,
        bool isResolution
    )
    {
        entry = entry with { Hash = before.Entry.Hash };
        if (before.Kind == EntryKind.File && (target.TryStat() is not { } found || !IsUntouched(target, found, before)))
            return (Append(before with { Entry = entry, Observed = before.OnDisk }, isResolution), null);

        var warning = MetadataApplier.Apply(target, before.Stat.Inode, entry.Metadata, replica.NarrowsLostGroups);
        var stat = target.Stat();
        var observed = MetadataReader.Read(target, stat);

        // Setting the mtime would hide a write that came just before.
        var isRacy = before.IsRacy || (before.Kind == EntryKind.File && stat.Identity.Modified != before.Stat.Modified);
        var identity = before.Kind == EntryKind.File ? stat.Identity with { Size = before.Stat.Size } : stat.Identity;
        var row = Append(
            Describe(entry, stat, observed) with
            {
                Stat = identity,
                IsRacy = isRacy,
                MountId = before.MountId,
            },
            isResolution
        );
        Links.Note(before, observed);
        return (row, warning);
    }

    // Some file systems that are not native renumber an inode when it is renamed.
    private static bool IsUntouched(Location target, DiskStat stat, IndexRow expected) =>
        stat.Kind == expected.Kind
        && (stat.Identity.Size, stat.Identity.Modified) == (expected.Stat.Size, expected.Stat.Modified)
        && (stat.Mode, stat.Uid, stat.Gid) == (expected.OnDisk.Mode, expected.OnDisk.Uid, expected.OnDisk.Gid)
        && (stat.Identity.Inode == expected.Stat.Inode || !VolumeStat.Of(target.Directory).IsNative);

    private IndexRow Describe(SyncEntry entry, DiskStat stat, EntryMetadata observed) =>
        IndexRow.Of(entry, stat, observed, replica.Root.FileId(stat));

    private IndexRow Append(IndexRow row, bool isResolution) => index.Append(index.Get(row.Path), row, isResolution);
}
