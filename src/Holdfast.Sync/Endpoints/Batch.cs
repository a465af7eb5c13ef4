using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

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
        replica.Bursts?.BeginBatch();
        try
        {
            stager.Stage(items, content);
            cancellationToken.ThrowIfCancellationRequested();
            replica.Update(examiner => Apply(replica, examiner, stager, items), epoch);
        }
        finally
        {
            replica.Bursts?.EndBatch();

            // A complete partial file that no operation has judged yet is as good as an interrupted one.
            foreach (var item in items.Where(item => item.Result?.Outcome != OperationOutcome.Applied))
            {
                if (item.Staged is { } staged && (item.Result is not null || !StagingArea.IsPartial(staged.Location)))
                    staged.Location.Discard();
            }
        }

        replica.Read(_ =>
        {
            foreach (var volume in items.GroupBy(item => item.Volume))
                LimitVersions(replica, volume);
            return true;
        });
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
            && (
                PrivilegeChange.NeedsNewFile(origin!, operation.Entry, replica.Root)
                || InheritsAnotherAcl(index, origin!, operation.Entry)
            );
        return new(operation, volume, origin, needsNewFile || index.VolumeOf(reference.Path) != volume)
        {
            AppendBase = rewritten,
            Result = fits ? null : new(OperationOutcome.Stale),
        };
    }

    // A rename keeps the ACL that the file inherited in its old directory.
    private static bool InheritsAnotherAcl(FileIndex index, IndexRow origin, SyncEntry entry)
    {
        return origin.HasWindowsAcl
            && entry.Metadata.Find(WindowsMetadata.Acl) is null
            && !AclOf(origin.Path.Parent).SequenceEqual(AclOf(entry.Path.Parent));

        byte[] AclOf(SyncPath directory) => index.Get(directory)?.OnDisk.Find(WindowsMetadata.Acl) ?? [];
    }

    // A full version at every append to a log would fill the disk. The first is kept, so that the run can be undone.
    private static SyncEntry? FindAppendBase(Replica replica, FileIndex index, SyncOperation operation) =>
        operation is { Kind: OperationKind.Write, ConflictPath: null }
        && replica.Keeper.IsGrowing(operation.Entry.Path)
        && index.Get(operation.Entry.Path) is { Kind: EntryKind.File, Entry.Hash: not null } row
        && row.Entry.Sequence == operation.ExpectedSequence
        && row.Entry.Size < operation.Entry.Size
        && VersionReservation.MayLease(row)
        && (!row.IsRacy || row.Entry.Size <= PathExaminer.MaxVerifiedSize)
            ? row.Entry
            : null;

    private static void Apply(Replica replica, PathExaminer examiner, Stager stager, List<BatchItem> items)
    {
        var index = examiner.Index;
        new VersionReservation(replica, index).Reserve(items);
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

    private static void LimitVersions(Replica replica, IGrouping<SyncPath, BatchItem> volume)
    {
        var refused = volume.Where(item => item.Result?.Outcome == OperationOutcome.NoSpace).ToList();
        if (refused.Count == 0 && volume.All(item => item.Slot is null && item.Staged is null))
            return;
        try
        {
            var needed = refused.Select(item => item.Entry.Size).DefaultIfEmpty().Min();
            if (replica.Quota.Enforce(volume.Key, needed) is not { } warning)
                return;

            // The session tries these again, now that there is room.
            foreach (var item in refused)
                item.Result = new(OperationOutcome.Stale);

            // Only a result reaches the session's status.
            var carrier = volume
                .OrderBy(item => item.Result?.Problem is not null)
                .FirstOrDefault(item => item.Result?.Outcome is OperationOutcome.Applied or OperationOutcome.Stale);
            if (carrier?.Result is not { } result)
                replica.Options.OnWarning?.Invoke(warning);
            else
                carrier.Result = result with
                {
                    Problem = warning with { Message = $"{result.Problem?.Message} {warning.Message}".TrimStart() },
                };
        }
        catch (LinuxError error)
        {
            if (replica.Once(SyncProblems.VersionsUnmeasured(replica.Root.Name, error)) is { } warning)
                replica.Options.OnWarning?.Invoke(warning);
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
}
