using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Hooks;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>The worker of a file, image or database backup. A run has one snapshot, whatever its attempts.</summary>
internal abstract class SnapshotWorker<TOptions>(JobKind<TOptions> kind) : Worker<TOptions>(kind)
    where TOptions : JobOptions
{
    // The ledger shortens a reason, which must not cut the post-command's failure off.
    private const int LongestBackupReason = 200;

    protected abstract TimeProvider Time { get; }

    /// <summary>Locks the vault, runs the backup, and adds a failed post-command to its result.</summary>
    /// <param name="backUp">Gets the vault, its snapshots without those of superseded attempts, and the hooks.</param>
    protected async Task<WorkerMessage.Result> RunAttemptAsync(
        JobVault vault,
        BackupSettings settings,
        WorkerAssignment assignment,
        WorkerTalk talk,
        Func<WorkerVault, IReadOnlyList<Snapshot>, BackupHooks, Task<WorkerMessage.Result>> backUp,
        CancellationToken stop
    )
    {
        await using var opened = await WorkerVault.OpenAsync(vault, assignment, VaultUse.Shared, talk, Time, stop);
        var hooks = new BackupHooks(settings.PreCommand, settings.PostCommand, settings.CommandTimeout, talk.Log);
        WorkerMessage.Result result;
        try
        {
            result = await opened.WhileLockedAsync(RunLockedAsync);
        }
        catch (Exception error) when (hooks.PostCommandFailure is not null)
        {
            // A worker that is stopped normally leaves no result, but only a result can raise the alert.
            var cause = error is OperationCanceledException ? "the backup was stopped" : error.Message;
            result = error is HoldfastException known ? ResultOf(known) : new(false, cause, ErrorClass.Transient);
            talk.Log(result.Reason);
        }

        if (hooks.PostCommandFailure is not { } failure)
            return result;

        // A completed run stays completed: its snapshot is good, and a retry would run the pre-command again.
        talk.Log(failure.Message);
        var reason = result.Reason[..Math.Min(result.Reason.Length, LongestBackupReason)];
        var figures = result.Figures ?? ImmutableSortedDictionary<string, long>.Empty;
        return result with
        {
            Reason = $"{reason}; post-command failed: {failure.Message.TrimEnd('.')}",
            Figures = figures.Add(RunFigures.PostCommandFailed, 1),
        };

        async Task<WorkerMessage.Result> RunLockedAsync()
        {
            // A log backup keeps its own summary of the chain. Only a retry looks for an earlier attempt's snapshot.
            if (settings.Type == "log" && assignment.Claimed is null)
                return await SaveAsync([]);

            var all = await SnapshotFiles.ListAsync(opened.Repository, (_, _) => { }, opened.Working);

            // A late log backup is kept, because it may be the only copy of its log.
            var logs = all.Where(snapshot => DatabaseFacts.Of(snapshot)?.Type == DatabaseBackupType.Log);
            var late = assignment.Late.Where(id => !logs.Any(log => log.Id == id || log.LastingId == id)).ToList();
            return await LateSnapshots.ReplaceAsync(opened.Repository, all, late, talk.Log, SaveAsync, opened.Working);
        }

        // The hooks run even if the snapshot exists, because its attempt may have died before the post-command.
        Task<WorkerMessage.Result> SaveAsync(IReadOnlyList<Snapshot> snapshots) =>
            assignment.FindWritten(snapshots) is { } written
                ? hooks.RunAsync(() => Task.FromResult(written), IsSuccess, opened.Working)
                : backUp(opened, snapshots, hooks);
    }

    protected static bool IsSuccess(WorkerMessage.Result result) =>
        result.Completed && result.Figures?.GetValueOrDefault(RunFigures.Incomplete) is null or 0;
}
