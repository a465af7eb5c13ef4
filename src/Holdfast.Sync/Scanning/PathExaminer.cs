using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Scanning;

/// <summary>
/// Makes a path's row match the disk. Nothing else records local changes. An instance lives for one hold of the
/// replica's lock and caches parent directories that long.
/// </summary>
internal sealed class PathExaminer(Replica replica, FileIndex index) : IDisposable
{
    /// <summary>Up to this size, a file with a new ctime or inode is hashed to see whether it really changed.</summary>
    public const long MaxVerifiedSize = 256 << 20;

    // FAT rounds modification times to this many nanoseconds.
    private const long CoarsestTime = 2_000_000_000;

    private readonly Dictionary<SyncPath, EntryKind> _parents = [];
    private (SyncPath Path, Descriptor Directory, ExactNames Names)? _open;

    public FileIndex Index => index;

    /// <summary>Returns the current row. Beneath an unknown directory, the row stays as it is.</summary>
    public IndexRow? Examine(SyncPath path, Sighting sighting = Sighting.None)
    {
        if (replica.Filter.Excludes(path))
        {
            index.Exclude(path, replica.KeepsExcludedHistory);
            return null;
        }

        var parent = path.Parent;
        var parentKind = ExamineParent(parent);
        var row = index.Get(path);
        if (parentKind == EntryKind.Unknown)
            return row;
        try
        {
            if (parentKind != EntryKind.Directory || OpenParent(parent) is not { } directory)
                return RecordMissing(row);
            var location = new Location(directory, path.Name);
            if (location.TryStat() is not { } stat)
                return RecordMissing(row);

            var unchanged = row is { Unknown: null, IsRacy: false } && row.Stat == stat.Identity;
            var mayBeAlias = sighting == Sighting.Unlisted || (sighting == Sighting.None && !unchanged);
            if (mayBeAlias && _open!.Value.Names.IsAlias(path.Name))
                return RecordMissing(row);
            if (unchanged && row!.HasWindowsAcl)
                unchanged = MetadataReader.Read(location, stat).EqualsExceptTime(row.OnDisk);
            return unchanged ? row : RecordPresent(path, row, location, stat, sighting);
        }
        catch (LinuxError error) when (error.IsVanished)
        {
            return RecordMissing(row);
        }
        catch (LinuxError error)
        {
            // A name that the file system cannot hold does not exist there.
            return row is null && error.Number is Errno.NameTooLong or Errno.InvalidArgument
                ? null
                : MarkUnknown(path, SyncProblems.Unreadable(error));
        }
    }

    /// <summary>Examines a directory and its ancestors, once.</summary>
    public EntryKind ExamineParent(SyncPath directory)
    {
        if (directory.IsRoot)
            return EntryKind.Directory;
        if (!_parents.TryGetValue(directory, out var kind))
        {
            kind = Examine(directory)?.Kind ?? EntryKind.Deleted;
            _parents[directory] = kind = index.UnknownAncestor(directory) is null ? kind : EntryKind.Unknown;
        }

        return kind;
    }

    public IndexRow MarkUnknown(SyncPath path, SyncProblem problem)
    {
        Forget(path);
        _parents[path] = EntryKind.Unknown;
        var row = index.Get(path);
        return row?.Unknown is not null
            ? row
            : index.Append(row, (row ?? new(SyncEntry.Missing(path))) with { Unknown = problem }, isChange: false);
    }

    /// <summary>Drops what is cached about a directory that was created or removed.</summary>
    public void Forget(SyncPath path)
    {
        _parents.Remove(path);
        if (_open is { } open && (open.Path == path || open.Path.IsBeneath(path)))
            Dispose();
    }

    public void Dispose()
    {
        _open?.Directory.Dispose();
        _open = null;
    }

    // Device numbers change with a failover or a reboot. The top directory's inode and creation time do not.
    private static long IdentifyMount(Location location, DiskStat stat)
    {
        using var top = location.Open(LibC.PathOnly);
        var volume = VolumeStat.Of(top);
        return ((volume.Type ^ (volume.IsNative ? stat.Fingerprint : 0)) << 1) | 1;
    }

    private Descriptor? OpenParent(SyncPath parent)
    {
        if (_open?.Path != parent)
        {
            Dispose();
            if (replica.Root.TryOpenDirectory(parent) is { } directory)
                _open = (parent, directory, new(directory));
        }

        return _open?.Directory;
    }

    private IndexRow? RecordMissing(IndexRow? row)
    {
        if (row is null || row.Kind == EntryKind.Deleted)
            return row;

        // The file system may have been unmounted since the parents were examined.
        var volume = index.VolumeOf(row.Path);
        if (!volume.IsRoot && Examine(volume)?.Kind == EntryKind.Unknown)
            return row;
        DeleteContents(row);
        return index.Get(row.Path) is { Kind: EntryKind.Deleted } deleted ? deleted : Delete(row);
    }

    private IndexRow Delete(IndexRow row)
    {
        Forget(row.Path);
        replica.UnstoredAcls.NoteDeletion(row);
        var tombstone = SyncEntry.Missing(row.Path) with { Version = row.Entry.Version };
        return index.Append(row, new(tombstone), isChange: row.Entry.Kind != EntryKind.Deleted);
    }

    private void DeleteContents(IndexRow directory)
    {
        if (directory.Entry.Kind != EntryKind.Directory)
            return;
        foreach (var row in LiveRowsBeneath(directory.Path))
            Delete(row);
    }

    private IEnumerable<IndexRow> LiveRowsBeneath(SyncPath directory)
    {
        for (var after = directory; index.Page(directory, after, 0, 1024) is [.., var last] page; after = last.Path)
        {
            foreach (var row in page.Where(row => row.Kind != EntryKind.Deleted))
                yield return row;
        }
    }

    // Whether another file system can take the place of the one that the rows describe, without losing anything.
    private bool WasCopiedTo(SyncPath directory, bool isMount)
    {
        // What is not synced cannot be deleted. Each ext4 file system has a lost+found of its own.
        var synced = LiveRowsBeneath(directory)
            .Where(row => row.Entry.Exists && !replica.Filter.Excludes(row.Path))
            .Where(row => row.Entry.Kind != EntryKind.Directory || !row.Path.Name.SequenceEqual("lost+found"u8));

        // Without any file, a retired disk looks like one that is not mounted.
        return synced.All(IsCurrent) && (isMount || synced.Any(row => row.Entry.Kind != EntryKind.Directory));
    }

    private bool IsCurrent(IndexRow row)
    {
        using var parent = replica.Root.TryOpenDirectory(row.Path.Parent);
        if (parent is null || new Location(parent, row.Path.Name).TryStat() is not { Identity: var found })
            return false;
        var tolerance = found.Size == row.Stat.Size ? CoarsestTime : 0;
        return row.Entry.Kind != EntryKind.File || found.Modified >= row.Stat.Modified - tolerance;
    }

    // Unlike other causes, this one replaces the recorded one, whose advice no longer fits.
    private IndexRow MarkWrongMount(IndexRow row, SyncProblem problem)
    {
        var marked = MarkUnknown(row.Path, problem);
        return marked.Unknown == problem ? marked : index.Append(marked, marked with { Unknown = problem }, false);
    }

    private IndexRow RecordPresent(SyncPath path, IndexRow? old, Location location, DiskStat stat, Sighting sighting)
    {
        var isDirectory = stat.Kind == EntryKind.Directory;
        var isMount = isDirectory && (stat.IsMountRoot || stat.Device != DiskStat.Of(location.Directory).Device);
        if (old is { IsMount: true } && isDirectory && !isMount && !WasCopiedTo(path, isMount))
            return MarkWrongMount(old, SyncProblems.Unmounted);
        if (isDirectory && !location.Allows(Location.Read | Location.Search))
            throw LinuxError.Last("open");
        replica.Filter.Observe(path, stat);
        var mountId = isMount ? IdentifyMount(location, stat) : 0;
        if (isDirectory && old is { Entry.Kind: EntryKind.Directory } && old.MountId != mountId)
        {
            if (isMount && !WasCopiedTo(path, isMount))
                return MarkWrongMount(old, old.IsMount ? SyncProblems.MountReplaced : SyncProblems.MountedOver);
            index.ForgetExcludedRows(path);
        }

        // An unknown path is known again only once it can be read.
        if (old?.Unknown is not null && isDirectory && !TreeWalker.HasValidNames(path, location))
            return MarkUnknown(path, SyncProblems.PathTooLong);
        if (old?.Unknown is not null && stat.Kind == EntryKind.File)
            location.OpenToRead().Dispose();

        var row = Describe(path, old, location, stat) with { MountId = mountId };
        var hasSameContent = old is not null && HasSameContent(old, row, location, out row);
        var isChange =
            !hasSameContent
            || (row.Kind != EntryKind.Excluded && !old!.Entry.Metadata.EqualsExceptTime(row.Entry.Metadata));
        if (old is not null && !isDirectory)
            DeleteContents(old);
        if (
            isDirectory
            && sighting != Sighting.Listed
            && (old?.Kind != EntryKind.Directory || old.Stat.Inode != row.Stat.Inode)
        )
            replica.AddNewDirectory(path);
        if (old?.Kind != row.Kind)
            _parents.Remove(path);

        row =
            isChange || old!.Unknown is not null
                ? index.Append(old, isChange ? row.AsChanged(old?.Entry, hasSameContent) : row, isChange)
                : index.Put(old, row);
        if (
            row.Entry.LinkGroup != 0
            && sighting != Sighting.Listed
            && old?.Stat != row.Stat
            && replica.TryBeginLinkCheck(row)
        )
        {
            // A watcher reports only the name through which the file was changed or linked.
            foreach (var link in index.LinksOf(row.FileId).Where(link => link.Stat != row.Stat))
                Examine(link.Path, Sighting.Listed);
        }

        return row;
    }

    private IndexRow Describe(SyncPath path, IndexRow? old, Location location, DiskStat stat)
    {
        var observed = MetadataReader.Read(location, stat);
        var earlier =
            old?.Entry.Kind == stat.Kind
                ? old
                : replica.UnstoredAcls.FindOrigin(index, replica.Root.FileId(stat), stat);
        var metadata =
            earlier is not null
            && (WindowsMetadata.Complete(earlier.OnDisk, observed) ?? earlier.Observed) is { } before
                ? MetadataReader.Merge(earlier.Entry.Metadata, before, observed)
                : observed;
        var entry = new SyncEntry
        {
            Path = path,
            Kind = stat.Kind,
            Version = old?.Entry.Version ?? default,
            Parts = old?.Entry.Parts ?? default,
            Sequence = old?.Entry.Sequence ?? 0,
            Size = stat.Kind == EntryKind.File ? stat.Identity.Size : 0,
            Metadata = metadata,
            LinkTarget = stat.Kind == EntryKind.Symlink ? location.ReadLink() : default,
            Problem = stat.Kind == EntryKind.Excluded ? SyncProblems.SpecialFile : null,
        };
        return IndexRow.Of(entry, stat, observed, replica.Root.FileId(stat));
    }

    // The mtime counts as content. Also gives the row the old hash, if the content proves to be the same.
    private bool HasSameContent(IndexRow old, IndexRow row, Location location, out IndexRow verified)
    {
        verified = row;
        var (before, now) = (old.Entry, row.Entry);
        if (before.Kind != now.Kind)
            return false;
        switch (now.Kind)
        {
            case EntryKind.Symlink:
                return before.LinkTarget.Span.SequenceEqual(now.LinkTarget.Span)
                    && before.Metadata.ModifiedNanoseconds == now.Metadata.ModifiedNanoseconds;
            case EntryKind.Directory or EntryKind.Excluded:
                return true;
        }

        if ((old.Stat.Size, old.Stat.Modified) != (row.Stat.Size, row.Stat.Modified))
            return false;
        var isRacy = false;
        if (before.Hash is { } hash && now.Size <= MaxVerifiedSize && (old.IsRacy || old.Stat != row.Stat))
        {
            isRacy = RacyFiles.IsRacy(row.Stat.Changed, replica.Time);
            using var file = location.OpenToRead();
            if (ContentDigest.Of(file, now.Size, CancellationToken.None) != hash)
                return false;
        }
        else if (old.Stat != row.Stat)
        {
            return false;
        }

        verified = row with { Entry = now with { Hash = before.Hash }, IsRacy = isRacy };
        return true;
    }
}
