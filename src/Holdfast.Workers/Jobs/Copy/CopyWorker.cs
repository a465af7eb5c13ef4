using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Copies snapshots or a seed. It needs no checkpoint, because a later attempt skips what was copied.</summary>
internal sealed class CopyWorker(TimeProvider time) : Worker<CopyJob>(CopyJob.Kind)
{
    protected override bool ConflictsArePermanent => true;

    protected override async Task<WorkerMessage.Result> RunAsync(
        CopyJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        if (job.Host is not null)
            return await new PolicyCopyRun(job, assignment, talk, time).RunAsync(stop);

        var report = new WorkerReport(talk, time);
        await using var source = await WorkerVault.OpenAsync(job.Source, assignment, VaultUse.Read, talk, time, stop);
        return await source.WhileLockedAsync(async () =>
        {
            var (snapshots, failure) = await ChooseAsync(job, assignment, source, report);
            await using var target = await WorkerVault.OpenAsync(
                job.Vault,
                assignment,
                VaultUse.Shared,
                talk,
                time,
                source.Working
            );
            var copy = new SnapshotCopy(source.Repository, target.Repository, target.Lock, report, time);
            var inTarget = 0;
            var (copied, damage) = await target.WhileLockedAsync(() => copy.RunAsync(snapshots, Note, target.Working));
            var result = report.Completed(
                SnapshotCopy.Summarize(copied),
                ("snapshots", snapshots.Count),
                ("copied", copied.Count),
                ("addedBytes", copied.Sum(outcome => outcome.AddedBytes))
            );
            if ((damage ?? failure) is not { } error)
                return result;
            var failed = ResultOf(error) with { Figures = result.Figures };
            return inTarget > 0 ? WorkerReport.Partial(failed) : failed;

            void Note(CopyOutcome outcome)
            {
                inTarget++;
                talk.Log(SnapshotCopy.Describe(outcome));
            }
        });
    }

    private async Task<(IReadOnlyList<Snapshot>, HoldfastException? Failure)> ChooseAsync(
        CopyJob job,
        WorkerAssignment assignment,
        WorkerVault source,
        WorkerReport report
    )
    {
        if (job.Seed is { } seed)
        {
            var plan = await SnapshotCopy.PlanSeedAsync(source.Repository, seed, report.Warn, time, source.Working);
            plan.RefuseIncomplete();
            return (plan.Snapshots, null);
        }

        var (all, incomplete) = await SnapshotCopy.ListAsync(source.Repository, report.Warn, source.Working);
        var chosen = SnapshotSelection.Choose(
            all,
            job.Snapshots,
            SnapshotSelection.ForJob(assignment, time),
            report.Warn
        );
        if (chosen.Count == 0 && incomplete is null)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "copy.no-snapshot",
                $"There is no snapshot to copy in {source.Repository.Backend.Location}.",
                "Check that this is the vault that the backups go to."
            );
        return (chosen, job.Snapshots.Count == 0 ? incomplete : null);
    }
}
