using Holdfast.Blocks.Hydration;
using Holdfast.Blocks.State;
using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Locks;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>A start after hydration is complete. Under a supervisor it needs neither FUSE nor the vault.</summary>
internal sealed class FinishedRestore(
    RecoveryContext context,
    InstantRestoreRequest request,
    InstantDirectory directory
)
{
    private static readonly TimeSpan UnpinLimit = TimeSpan.FromSeconds(10);

    /// <summary>An unreachable vault must not hold up a stop or a failover, so a failure is only a warning.</summary>
    public static async Task<bool> TryUnpinAsync(
        RecoveryContext context,
        string id,
        Func<CancellationToken, Task> unpinAsync
    )
    {
        using var limit = new CancellationTokenSource(UnpinLimit, context.Time);
        try
        {
            await unpinAsync(limit.Token);
            return true;
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            var cause = error is HoldfastException ? error.Message : "The vault does not answer.";
            context.Warn($"{cause} The snapshot is still pinned. Remove the pin later: holdfast vault unpin {id}");
            return false;
        }
    }

    /// <summary>Does what the previous process would have done when it stopped.</summary>
    public async Task<InstantRecord> FinishAsync(Action<InstantRecord> requireSame)
    {
        using var state = StateDirectory.Open(directory.StatePath);
        var record = directory.Record ?? throw new IOException($"{directory.StatePath} has no record");
        requireSame(record);
        if (!directory.IsUnpinned)
            await TryUnpinAsync(context, record.Id, UnpinAsync);
        directory.Finish(context.Warn);
        context.Locations.DeleteLog(record.Id);
        return record;

        async Task UnpinAsync(CancellationToken cancellationToken)
        {
            await using var vault = await request.Access.OpenAsync(waitsForDirectory: false, cancellationToken);
            await SnapshotPins.RemoveAsync(vault.Repository, record.Id, cancellationToken);
        }
    }

    /// <summary>
    /// Fails unless the target still holds what the command asks for. A supervisor repeats its command at every start,
    /// and a database's command is repeated for its start command, so for those the files may have changed.
    /// </summary>
    public async Task CheckRepeatAsync(InstantRecord record, CancellationToken cancellationToken)
    {
        if (directory.IsEmptied(record))
            throw Changed(record, "none of the restored files is left");
        var mayHaveChanged = request.IsSupervised || request.FindDifferenceAsync is null;
        if (request.Foreground || record.Database is not null || (mayHaveChanged && !request.WantsLatest))
        {
            WarnOfNewerBackups(record);
            return;
        }

        await using var vault = await request.Access.OpenAsync(waitsForDirectory: false, cancellationToken);
        var choice = new RecoveryRequest(RecoveryKind.InstantRestore, directory.StatePath)
        {
            SnapshotNames = request.SnapshotNames,
            Filter = request.Filter,
        };
        var wanted = (await RecoverySnapshots.ChooseAsync(context, vault.Repository, choice, cancellationToken))[0];
        if (request.WantsLatest && wanted.Id != record.Snapshot && wanted.LastingId != record.Snapshot)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.not-latest",
                $"{directory.Target} holds a finished restore of snapshot {record.Snapshot[..8]}, "
                    + $"but the latest snapshot is {wanted.ShortId}. Nothing was restored.",
                "Choose another directory, or restore without --instant."
            );
        }

        if (
            !mayHaveChanged
            && await request.FindDifferenceAsync!(await vault.LockedAsync(cancellationToken), wanted, cancellationToken)
                is { } path
        )
            throw Changed(record, NameText.ForPeople($"'{path.TrimStart('/')}' has since been changed or deleted"));
    }

    public void WarnOfNewerBackups(InstantRecord record)
    {
        if (request.WantsLatest)
            context.Warn(
                $"{directory.Target} keeps its restore of snapshot {record.Snapshot[..8]}. "
                    + "Backups made since that restore began are not restored."
            );
    }

    /// <summary>Reports ready. In the foreground it then idles, so that a supervisor needs no special case.</summary>
    public async Task ServeAsync(InstantRecord record, CancellationToken cancellationToken)
    {
        var status = new RecoveryStatus
        {
            Id = record.Id,
            Name = request.Name ?? $"instant-restore-{record.Id[..6]}",
            Kind = RecoveryKind.InstantRestore,
            Created = record.Created,
            StateDirectory = directory.StatePath,
            Snapshots = [record.Snapshot],
            Location = directory.Target,
            ChangedBytes = 0,
            Database = MountedRestore.DatabaseOf(record),
            Progress = new(MountedRestore.CompleteActivity, 0, 0, IsComplete: true),
            Problems = [],
        };
        if (!request.Foreground)
        {
            request.OnReady?.Invoke(status);
            return;
        }

        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var control = RecoveryControlServer.Start(
            context.Locations.Control.SocketOf(record.Id),
            ReplyAsync
        );
        request.OnReady?.Invoke(status);
        await Task.WhenAny(Task.Delay(Timeout.InfiniteTimeSpan, context.Time, stopping.Token));

        async Task<RecoveryReply> ReplyAsync(RecoveryCommand command, CancellationToken _)
        {
            if (command is RecoveryCommand.Shutdown or RecoveryCommand.Discard)
                await stopping.CancelAsync();
            if (command is RecoveryCommand.Discard)
                return new() { Message = "Its restored files are kept." };
            return command is RecoveryCommand.Status or RecoveryCommand.Shutdown
                ? new() { Status = status }
                : throw RecoveryControlServer.NotSupported(status.Name);
        }
    }

    private HoldfastException Changed(InstantRecord record, string how) =>
        new(
            ErrorKind.Conflict,
            "restore.target-not-empty",
            $"{directory.Target} holds a finished restore of snapshot {record.Snapshot[..8]}, but {how}. Nothing was restored.",
            "Empty the directory, also of hidden files, choose another one, or restore without --instant."
        );
}
