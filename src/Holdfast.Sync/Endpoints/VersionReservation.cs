using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Endpoints;

/// <summary>Records what a batch is about to change, so that it can be undone. An item whose record fails is not applied.</summary>
internal sealed class VersionReservation(Replica replica, FileIndex index)
{
    private readonly Dictionary<SyncPath, List<EntryMetadata>> _ancestors = [];
    private readonly List<(VersionRecord Record, Action<VersionSlot>? Assign)> _records = [];

    /// <summary>Only root and a file's owner can take the lease that reveals its writers.</summary>
    public static bool MayLease(IndexRow row) => Environment.IsPrivilegedProcess || row.OnDisk.Uid == LibC.geteuid();

    public void Reserve(List<BatchItem> items)
    {
        var changes = items.FindAll(item =>
            item.Result is null
            && (item.Operation.Kind != OperationKind.SetMetadata || ChangesAccess(item, Current(item)))
        );
        if (changes.Count == 0 || !TryMarkRun(changes) || replica.Options.KeepVersionsDays == 0)
            return;
        try
        {
            foreach (var item in changes)
            {
                AddTarget(item);
                if (item.Operation.Kind == OperationKind.Move)
                    AddOrigin(item, item.Origin!);
            }

            foreach (var (one, slot) in _records.Zip(replica.Keeper.Reserve(_records.ConvertAll(one => one.Record))))
                one.Assign?.Invoke(slot);
        }
        catch (LinuxError error)
        {
            foreach (
                var item in changes.Where(item =>
                    item.Operation.ExpectedSequence > 0 || item.Operation.Kind == OperationKind.Move
                )
            )
                item.Result = SyncProblems.ResultOf(error);
        }
    }

    private static bool ChangesAccess(BatchItem item, IndexRow? row) =>
        row is { Entry.Exists: true }
        && row.Kind == item.Entry.Kind
        && !row.Entry.Metadata.EqualsExceptTime(item.Entry.Metadata);

    private IndexRow? Current(BatchItem item) => item.Operation.ExpectedSequence > 0 ? index.Get(item.Path) : null;

    private bool TryMarkRun(List<BatchItem> changes)
    {
        try
        {
            replica.Keeper.MarkRun(replica.Bursts?.Start);
            return true;
        }
        catch (LinuxError error)
        {
            foreach (var item in changes)
                item.Result = SyncProblems.Failed(SyncProblems.RunNotMarked(error));
            return false;
        }
    }

    private void AddTarget(BatchItem item)
    {
        var operation = item.Operation;
        if (
            operation.ConflictPath is not null
            || Current(item) is not { Kind: EntryKind.File or EntryKind.Symlink or EntryKind.Directory } row
        )
            return;

        var isInPlace =
            operation.Kind == OperationKind.SetMetadata
            || (row.Kind, item.Entry.Kind) is (EntryKind.Directory, EntryKind.Directory);
        if (isInPlace || item.IsAppend)
        {
            if (ChangesAccess(item, row))
                AddFormer(item, row, KeptChange.Permissions);
        }
        else if (row.Kind == EntryKind.Directory)
        {
            AddFormer(item, row, KeptChange.Content);
        }
        else
        {
            _records.Add((Describe(item.Path, operation.Kind == OperationKind.Delete), slot => item.Slot = slot));
        }
    }

    private void AddOrigin(BatchItem item, IndexRow origin)
    {
        // After a move by copying, the content lives on in the copy, unless an undetected writer has the origin open.
        if (item.Staged is null || (MayLease(origin) && IsNative(index.VolumeOf(origin.Path))))
            AddFormer(item, origin, KeptChange.Renamed);
        else
            _records.Add((Describe(origin.Path, wasDeleted: true), slot => item.OriginSlot = slot));
    }

    private void AddFormer(BatchItem item, IndexRow row, KeptChange change)
    {
        var former = new FormerEntry(change, row.Kind, row.Entry.Size, row.OnDisk);
        if (change == KeptChange.Renamed)
            former = former with { MovedTo = item.Path, Hash = row.Entry.Hash ?? item.Entry.Hash };
        _records.Add((Describe(row.Path, change != KeptChange.Permissions) with { Former = former }, null));
    }

    private bool IsNative(SyncPath volume)
    {
        using var top = replica.Root.OpenDirectory(volume);
        return VolumeStat.Of(top).IsNative;
    }

    private VersionRecord Describe(SyncPath path, bool wasDeleted)
    {
        if (!_ancestors.TryGetValue(path.Parent, out var ancestors))
        {
            _ancestors[path.Parent] = ancestors = [
                .. path.Ancestors()
                    .Select(parent => index.Get(parent)?.OnDisk ?? new() { Mode = OwnDirectory.DirectoryMode }),
            ];
        }

        return new(path, index.VolumeOf(path), wasDeleted, ancestors);
    }
}
