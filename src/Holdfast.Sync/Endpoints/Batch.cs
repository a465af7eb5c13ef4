using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Endpoints;

/// <summary>Runs a batch: stage and sync; then, under the lock, record the intents, rename, sync and commit.</summary>
internal static class Batch
{
    public static List<OperationResult> Run(
        Replica replica,
        long epoch,
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    )
    {
        foreach (var operation in operations)
            OperationValidator.Validate(operation);
        if (content is null && operations.Any(operation => operation.Kind == OperationKind.Write))
            throw SyncErrors.InvalidData("a write has no content");

        var items = replica.Read(index => operations.Select(operation => Plan(replica, index, operation)).ToList());
        using var stager = new Stager(replica, cancellationToken);
        try
        {
            stager.Stage(items, content);
            cancellationToken.ThrowIfCancellationRequested();
            replica.Update(examiner => Apply(replica, examiner, stager, items), epoch);
        }
        finally
        {
            // A complete partial file that no operation has judged yet is as good as an interrupted one.
            foreach (var item in items.Where(item => item.Result?.Outcome != OperationOutcome.Applied))
            {
                if (item.Staged is { } staged && (item.Result is not null || !StagingArea.IsPartial(staged.Location)))
                    staged.Location.Discard();
            }
        }

        replica.Refresh([], cancellationToken);
        return items.ConvertAll(item => item.Result!.Value);
    }

    private static BatchItem Plan(Replica replica, FileIndex index, SyncOperation operation)
    {
        var volume = index.VolumeOf(operation.Entry.Path);
        SyncEntry? rewritten = null;
        if (
            operation.Kind == OperationKind.SetMetadata
            && index.Get(operation.Entry.Path) is { } current
            && PrivilegeChange.NeedsNewFile(current, operation.Entry, replica.Root)
        )
        {
            rewritten = current.Entry;
            operation = operation with { Kind = OperationKind.Copy, Origin = rewritten.Reference };
        }

        if (operation.Origin is not { } reference)
            return new(operation, volume, null, copiesOrigin: false)
            {
                AppendBase = FindAppendBase(replica, index, operation),
            };

        var origin = index.Get(reference.Path);
        var fits =
            origin is { Kind: EntryKind.File, Entry: var entry }
            && (entry.Sequence, entry.Size) == (reference.Sequence, operation.Entry.Size)
            && (entry.Hash is null || (operation.Entry.Hash ?? entry.Hash) == entry.Hash)
            && !replica.Filter.Excludes(reference.Path);
        var needsNewFile =
            fits
            && operation.Kind == OperationKind.Move
            && PrivilegeChange.NeedsNewFile(origin!, operation.Entry, replica.Root);
        return new(operation, volume, origin, needsNewFile || index.VolumeOf(reference.Path) != volume)
        {
            AppendBase = rewritten,
            Result = fits ? null : new(OperationOutcome.Stale),
        };
    }

    // A full version at every append to a log would fill the disk. The first is kept, so that the run can be undone.
    private static SyncEntry? FindAppendBase(Replica replica, FileIndex index, SyncOperation operation) =>
        operation is { Kind: OperationKind.Write, ConflictPath: null }
        && replica.Keeper.IsGrowing(operation.Entry.Path)
        && index.Get(operation.Entry.Path) is { Kind: EntryKind.File, Entry.Hash: not null } row
        && row.Entry.Sequence == operation.ExpectedSequence
        && row.Entry.Size < operation.Entry.Size
        && MayLease(row)
        && (!row.IsRacy || row.Entry.Size <= PathExaminer.MaxVerifiedSize)
            ? row.Entry
            : null;

    // Only root and a file's owner can take the lease that reveals its writers.
    private static bool MayLease(IndexRow row) => Environment.IsPrivilegedProcess || row.OnDisk.Uid == LibC.geteuid();

    private static void Apply(Replica replica, PathExaminer examiner, Stager stager, List<BatchItem> items)
    {
        var index = examiner.Index;
        MarkRun(replica, items);
        ReserveVersions(replica, index, items);
        IntentJournal.Write(index, items.Where(item => item.Result is null));

        using var applier = new OperationApplier(replica, examiner, stager);
        foreach (var item in items)
        {
            item.Result ??= applier.Apply(item);
            if (item.Result.Value.Outcome is OperationOutcome.Stale or OperationOutcome.NotEmpty)
                Rescan(replica, examiner, item);
        }

        applier.Finish();
        IntentJournal.Clear(index);
    }

    private static void MarkRun(Replica replica, List<BatchItem> items)
    {
        var changes = items.FindAll(item => item is { Result: null, Operation.Kind: not OperationKind.SetMetadata });
        try
        {
            if (changes.Count > 0)
                replica.Keeper.MarkRun();
        }
        catch (LinuxError error)
        {
            foreach (var item in changes)
                item.Result = SyncProblems.Failed(SyncProblems.RunNotMarked(error));
        }
    }

    private static void Rescan(Replica replica, PathExaminer examiner, BatchItem item)
    {
        examiner.Forget(item.Path.Parent);
        examiner.Examine(item.Path);
        if (item.Operation.Origin is { } origin)
            examiner.Examine(origin.Path);
        if (item.Operation.ConflictPath is { } conflict)
            examiner.Examine(conflict);
        if (item.Result?.Outcome == OperationOutcome.NotEmpty)
            replica.AddNewDirectory(item.Path);
    }

    private static void ReserveVersions(Replica replica, FileIndex index, List<BatchItem> items)
    {
        if (replica.Options.KeepVersionsDays == 0)
            return;
        Dictionary<SyncPath, List<EntryMetadata>> ancestors = [];
        var displacing = items
            .Where(item =>
                item
                    is {
                        Result: null,
                        IsAppend: false,
                        Operation: { ExpectedSequence: > 0, ConflictPath: null, Kind: not OperationKind.SetMetadata }
                    }
            )
            .Where(item => index.Get(item.Path)?.Kind is EntryKind.File or EntryKind.Symlink)
            .ToList();
        var moving = items.FindAll(item =>
            item is { Result: null, Staged: not null, Operation.Kind: OperationKind.Move }
        );
        try
        {
            // The content lives on in the copy, unless an undetected writer has the origin open.
            moving.RemoveAll(item => MayLease(item.Origin!) && IsNative(index.VolumeOf(item.Origin!.Path)));
            var slots = replica.Keeper.Reserve([
                .. displacing.Select(item => Describe(item.Path, item.Operation.Kind == OperationKind.Delete)),
                .. moving.Select(item => Describe(item.Origin!.Path, wasDeleted: true)),
            ]);
            foreach (var (item, slot) in displacing.Zip(slots))
                item.Slot = slot;
            foreach (var (item, slot) in moving.Zip(slots.Skip(displacing.Count)))
                item.OriginSlot = slot;
        }
        catch (LinuxError error)
        {
            foreach (var item in displacing.Concat(moving))
                item.Result = SyncProblems.ResultOf(error);
        }

        bool IsNative(SyncPath volume)
        {
            using var top = replica.Root.OpenDirectory(volume);
            return VolumeStat.Of(top).IsNative;
        }

        VersionRecord Describe(SyncPath path, bool wasDeleted) =>
            new(
                path,
                index.VolumeOf(path),
                wasDeleted,
                ancestors.GetValueOrDefault(path.Parent)
                    ?? (ancestors[path.Parent] = [.. path.Ancestors().Select(AccessOf)])
            );

        // With an ACL, the group bits are its mask. A restore sets no ACL, and must not give them to the group.
        EntryMetadata AccessOf(SyncPath directory)
        {
            const uint GroupBits = 0b000_111_000;
            var metadata = index.Get(directory)?.OnDisk ?? new() { Mode = OwnDirectory.DirectoryMode };
            return metadata.Attributes.Any(attribute => attribute.Name == MetadataReader.AccessAcl)
                ? metadata with
                {
                    Mode = metadata.Mode & ~GroupBits,
                }
                : metadata;
        }
    }
}
