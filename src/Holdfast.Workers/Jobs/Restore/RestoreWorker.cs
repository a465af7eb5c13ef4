using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Restores files, an image or a database. Only a first attempt may overwrite: by the next, an application may have
/// written newer data to the target, or another disk may be mounted there.
/// </summary>
internal sealed class RestoreWorker(TimeProvider time) : Worker<RestoreJob>(RestoreJob.Kind)
{
    protected override bool ConflictsArePermanent => true;

    protected override void Validate(RestoreJob job, JobOptionsReader reader) =>
        reader.Try("include", () => new PatternList(job.Include));

    protected override async Task<WorkerMessage.Result> RunAsync(
        RestoreJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var report = new WorkerReport(talk, time);
        await using var vault = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Read, talk, time, stop);

        // As in the CLI, a lost lock does not stop a restore. At worst, a prune makes it fail later.
        await OpenedVault.LoadIndexAsync(vault.Repository, report.Warn, stop);
        return job.Database is { } database
            ? await new DatabaseRestoreRun(job, database, vault.Repository, report, talk, time)
            {
                Cluster = SnapshotSelection.ForJob(assignment, time).Cluster,
            }.RunAsync(stop)
            : await RestoreSnapshotAsync(job, assignment, vault, report, talk, stop);
    }

    private async Task<WorkerMessage.Result> RestoreSnapshotAsync(
        RestoreJob job,
        WorkerAssignment assignment,
        WorkerVault vault,
        WorkerReport report,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var (request, earlier) = (RestoreCheckpoint.RequestOf(job), RestoreCheckpoint.Read(assignment.Checkpoint));
        var choice = SnapshotChoice.Parse(job.Snapshot!);
        if (earlier?.Request == request)
            choice = choice with { Name = earlier.Snapshot };
        var options = new SnapshotRestoreOptions
        {
            Target = job.Target,
            Includes = job.Include,
            // The leash ends all processes of a job with it, so no other command may depend on its helper.
            Inside = job.Inside ? new(job.InsideOptions ?? new()) { SharesHelper = false } : null,
            Verify = true,
            OwnershipByName = job.OwnershipByName,
            ReplacesSource = job.ReplaceSource,
            // After an interruption, an application may have created the extra files.
            ConfirmDelete = job.Delete ? RequireFirstAttempt : null,
            ConfirmOverwrite = ConfirmAsync,
        };
        var filter = SnapshotSelection.ForJob(assignment, time);
        var restore = await SnapshotRestore.FindAsync(vault.Repository, choice, filter, options, report, time, stop);
        var outcome = await restore.RunAsync(stop);

        var resumed = earlier?.Request == request ? " Resumed after an interruption." : "";
        var result = report.Completed(
            NameText.ForPeople(string.Join(' ', outcome.Summary)) + resumed,
            FiguresOf(outcome)
        );
        if (outcome.Failure is { } failure)
            return ResultOf(failure) with { Figures = result.Figures };
        return outcome.Lack is { } lack
            ? WorkerReport.Partial(ResultOf(lack) with { Figures = result.Figures })
            : result;

        void RequireFirstAttempt(Snapshot snapshot)
        {
            if (assignment.Checkpoint is not null)
                throw Interrupted(assignment.Job, job.Target);
        }

        async Task ConfirmAsync(Snapshot snapshot, bool inPlace, Func<Task<string?>> findConflict)
        {
            var overwrites = job.Overwrite && assignment.Checkpoint is null;
            if (!overwrites && await findConflict() is { } path)
                throw assignment.Checkpoint is null
                    ? RestoreChecks.WouldOverwrite(path)
                    : Interrupted(assignment.Job, path);
            await talk.CheckpointAsync(new RestoreCheckpoint(request, snapshot.Id).ToJson(), stop);
        }
    }

    private static (string, long)[] FiguresOf(RestoreOutcome outcome) =>
        outcome.Files is { } files
            ?
            [
                ("files", files.FilesRestored),
                ("bytes", files.BytesRestored),
                ("writtenBytes", files.BytesWritten),
                ("verified", files.FilesVerified),
                ("overwritten", files.Overwritten),
                ("failures", files.Failures),
            ]
            : [("bytes", outcome.Image!.Length), ("writtenBytes", outcome.Image.BytesWritten)];

    private static HoldfastException Interrupted(string job, string path) =>
        new HoldfastException(
            ErrorKind.Conflict,
            "restore.interrupted",
            $"The restore was interrupted and is incomplete. Continuing would overwrite {NameText.ForPeople(path)}, which may have changed since.",
            $"Check the target. Then restore again with overwrite, or with 'holdfast job run {job}' if it has overwrite: on."
        );
}
