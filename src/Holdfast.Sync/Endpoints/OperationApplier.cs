using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Endpoints;

/// <summary>Applies the operations of one batch to the tree and the index, under the replica's lock.</summary>
internal sealed class OperationApplier(Replica replica, PathExaminer examiner, Stager stager) : IDisposable
{
    private static readonly OperationResult Stale = new(OperationOutcome.Stale);

    private readonly TouchedPaths _touched = new(replica.Root);
    private readonly RowRecorder _recorder = new(replica, examiner.Index);
    private readonly VersionHistory _history = new(replica, examiner.Index);
    private readonly Displacer _displacer = new(replica, examiner.Index, stager);
    private readonly List<(BatchItem Item, IndexRow Origin)> _copiedOrigins = [];

    public OperationResult Apply(BatchItem item) => SyncProblems.WithRescue(ApplyChecked(item), item.Rescued);

    /// <summary>Records side effects and makes the changes durable. It must precede the index's commit.</summary>
    public void Finish()
    {
        // A copy must be durable before its origin is removed.
        if (_copiedOrigins.Count > 0)
            _touched.Flush();
        foreach (var (item, origin) in _copiedOrigins)
            RemoveCopiedOrigin(item, origin);
        _recorder.Links.RefreshAll();
        foreach (var copy in _displacer.Copies)
            examiner.Examine(copy);
        _touched.Flush();
    }

    public void Dispose() => _displacer.Dispose();

    private OperationResult ApplyChecked(BatchItem item)
    {
        var (operation, path) = (item.Operation, item.Path);
        if (replica.Filter.Excludes(path))
            return SyncProblems.Failed(SyncProblems.Excluded);
        _recorder.Links.Refresh(path);
        if (operation.Origin is { } reference)
            _recorder.Links.Refresh(reference.Path);
        var (parentKind, row) = (examiner.ExamineParent(path.Parent), examiner.Examine(path));
        var kind = row?.Kind ?? EntryKind.Deleted;
        if (
            (row?.Entry.Sequence ?? 0) != operation.ExpectedSequence
            || kind > EntryKind.Symlink
            || parentKind == EntryKind.Unknown
        )
            return Stale;
        if (kind == EntryKind.Deleted && item.Entry.Kind == EntryKind.Deleted)
            return Applied(_recorder.Tombstone(path, item.Entry.Version, operation.IsResolution));
        if (parentKind != EntryKind.Directory)
            return Stale;

        try
        {
            if (
                operation.Kind == OperationKind.SetMetadata
                || (kind, item.Entry.Kind) == (EntryKind.Directory, EntryKind.Directory)
            )
                return SetMetadata(item, row);
            var origin = operation.Kind is OperationKind.Move or OperationKind.HardLink
                ? examiner.Examine(item.Origin!.Path)
                : null;
            if (
                operation.Kind is OperationKind.Move or OperationKind.HardLink
                && origin?.Entry.Sequence != operation.Origin!.Value.Sequence
            )
                return Stale;
            var result = Change(item, kind == EntryKind.Deleted ? null : row, origin);
            if (operation.ConflictPath is { } conflict)
                _displacer.Copies.Add(conflict);
            return result;
        }
        catch (LinuxError error)
        {
            return SyncProblems.ResultOf(error);
        }
    }

    private OperationResult Applied(IndexRow row, params SyncProblem?[] warnings) =>
        new(
            OperationOutcome.Applied,
            row.Entry.Sequence,
            warnings.FirstOrDefault(warning => replica.Once(warning) is not null)
        );

    private OperationResult SetMetadata(BatchItem item, IndexRow? row)
    {
        var entry = item.Entry;
        item.Staged?.Location.Discard();
        if (
            row?.Kind != entry.Kind
            || row.Entry.Size != entry.Size
            || !row.Entry.LinkTarget.Span.SequenceEqual(entry.LinkTarget.Span)
        )
            return Stale;
        if (row.Entry.Hash is { } hash && (entry.Hash ?? hash) != hash)
            return Stale;
        if (row.Entry.Metadata == entry.Metadata)
        {
            var adopted = row with { Entry = row.Entry with { Version = entry.Version, Parts = entry.Parts } };
            return Applied(examiner.Index.Append(row, adopted, item.Operation.IsResolution));
        }

        using var parent = replica.Root.OpenDirectory(item.Path.Parent);
        _touched.AddMetadata(item);
        var (updated, warning) = _recorder.Update(new(parent, item.Path.Name), row, entry, item.Operation.IsResolution);
        return Applied(updated, warning);
    }

    private OperationResult Change(BatchItem item, IndexRow? current, IndexRow? origin)
    {
        var operation = item.Operation;
        using var parent = Open(item.Path.Parent, item.Volume);
        var target = parent.Locate(item.Path);
        if (operation.Kind == OperationKind.Delete)
        {
            return Displace(item, target, current!, null)
                ? Applied(
                    _recorder.Tombstone(item.Path, item.Entry.Version, operation.IsResolution),
                    _displacer.Keep(item, current)
                )
                : Stale;
        }

        if (operation.Kind == OperationKind.Move && item.Staged is null)
            return Move(item, target, current, origin!);
        if ((item.Staged ??= Link(item, origin!)) is not { } staged)
            return Stale;
        if (Place(item, staged.Location, target, current) is { } refusal)
            return refusal;

        var row = _recorder.Placed(target, staged.Row, operation.IsResolution);
        if (operation.Kind == OperationKind.HardLink)
            _recorder.Links.Note(staged.Row);
        if (operation.Kind == OperationKind.Move)
            _copiedOrigins.Add((item, origin!));
        return Applied(row, staged.Warning, Thin(item, current), _displacer.Keep(item, current));
    }

    private OperationResult Move(BatchItem item, Location target, IndexRow? current, IndexRow origin)
    {
        using var from = Open(origin.Path.Parent, item.Volume);
        var source = from.Locate(origin.Path);
        var isRespelled =
            current is null && origin.Path.Parent == item.Path.Parent && TryRespell(item, source, target, origin);
        if (isRespelled)
            examiner.Forget(item.Path.Parent);
        else if (Place(item, source, target, current) is { } refusal)
            return refusal;
        _recorder.Tombstone(origin.Path, item.Operation.OriginVersion, isResolution: false);
        if (origin.Entry.Metadata != item.Entry.Metadata)
            _touched.AddMetadata(item);
        var (row, warning) = _recorder.Update(target, origin, item.Entry, item.Operation.IsResolution);
        return Applied(row, warning, Thin(item, current), _displacer.Keep(item, current));
    }

    // Where case is ignored, the new name already finds the file, so it takes a detour. The third name is in the tree,
    // so that a crash cannot hide the file.
    private bool TryRespell(BatchItem item, Location source, Location target, IndexRow origin)
    {
        var found = target.TryStat()?.Identity;
        var third = FileReplacer.RescuePath(origin.Path);
        var detour = new Location(source.Directory, third.Name);
        if ((found?.Size, found?.Modified) != (origin.Stat.Size, origin.Stat.Modified) || !source.TryMoveTo(detour))
            return false;
        var isMoved = false;
        try
        {
            return isMoved = detour.TryMoveTo(target);
        }
        finally
        {
            if (!isMoved && !detour.TryMoveTo(source))
                _displacer.NoteRescue(item, third);
        }
    }

    // An origin that changed meanwhile stays, and the next plan sees it.
    private void RemoveCopiedOrigin(BatchItem item, IndexRow origin)
    {
        if (examiner.Index.Get(origin.Path)?.Entry.Sequence != origin.Entry.Sequence)
            return;
        var volume = examiner.Index.VolumeOf(origin.Path);
        try
        {
            using var from = Open(origin.Path.Parent, volume);
            if (_displacer.MoveAside(item, origin, from.Locate(origin.Path), item.OriginSlot))
            {
                _recorder.Links.Note(origin);
                _recorder.Tombstone(origin.Path, item.Operation.OriginVersion, isResolution: false);
            }
            else
            {
                examiner.Examine(origin.Path);
            }
        }
        catch (LinuxError)
        {
            // The next plan deletes it, and reports why it cannot.
            examiner.Index.Append(origin, origin, isChange: false);
        }

        item.Result = SyncProblems.WithRescue(item.Result!.Value, item.Rescued);
    }

    private StagedFile? Link(BatchItem item, IndexRow origin)
    {
        using var from = replica.Root.OpenDirectory(origin.Path.Parent);
        var location = stager.AreaOf(item.Volume).NewTemporary();
        if (!new Location(from, origin.Path.Name).TryLinkTo(location))
            return stager.Copy(item, origin);
        var entry = item.Entry with { Hash = origin.Entry.Hash, LinkGroup = origin.FileId };
        return new(location, origin with { Entry = entry, Observed = origin.OnDisk }, null);
    }

    // Returns null on success.
    private OperationResult? Place(BatchItem item, Location source, Location target, IndexRow? current)
    {
        if (current is not null)
            return Displace(item, target, current, source) ? null : Stale;
        if (source.TryMoveTo(target))
        {
            examiner.Forget(item.Path);
            return null;
        }

        return examiner.Examine(item.Path)?.Kind is null or EntryKind.Deleted && target.TryStat() is not null
            ? SyncProblems.Failed(SyncProblems.NameCollision)
            : Stale;
    }

    private bool Displace(BatchItem item, Location target, IndexRow current, Location? replacement)
    {
        examiner.Forget(item.Path);
        if (current.Kind == EntryKind.Directory)
        {
            if (current.OnDisk.Find(WindowsMetadata.Flags) is not null)
                WindowsMetadataApplier.RemoveDirectory(target);
            else
                target.RemoveDirectory();
            return replacement?.TryMoveTo(target) ?? true;
        }

        if (
            item.Operation.ConflictPath is not null
            && (current.Kind, item.Entry.Kind) is (EntryKind.File, EntryKind.File)
        )
            RestrictConflictCopy(target, current, item.Entry.Metadata);
        if (!_displacer.MoveAside(item, current, target, item.Slot, item.Operation.ConflictPath, replacement))
            return false;
        _recorder.Links.Note(current);
        return true;
    }

    // It is another version of the same document, and reaches every endpoint.
    private static void RestrictConflictCopy(Location file, IndexRow row, EntryMetadata limit)
    {
        if (!Environment.IsPrivilegedProcess)
            limit = limit with { Uid = row.OnDisk.Uid, Gid = row.OnDisk.Gid };
        var restricted = AccessIntersection.Restrict(row.OnDisk, limit);
        if (restricted != row.OnDisk)
            MetadataApplier.Apply(file, row.Stat.Inode, restricted);
    }

    private SyncProblem? Thin(BatchItem item, IndexRow? displaced) =>
        displaced is not null && _history.Add(item, displaced) ? SyncProblems.VersionsThinned(item.Path) : null;

    private WritableDirectory Open(SyncPath path, SyncPath volume)
    {
        var directory = new WritableDirectory(replica.Root, path);
        _touched.AddDirectory(path, volume, directory.Stat);
        return directory;
    }
}
