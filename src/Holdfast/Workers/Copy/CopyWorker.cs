using Holdfast.Agent.Jobs.Protocol;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Workers;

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
        var report = new WorkerReport(talk, time);
        await using var source = await WorkerVault.OpenAsync(job.Source, assignment, VaultUse.Read, talk, time, stop);
        return await source.WhileLockedAsync(async () =>
        {
            var snapshots = await ChooseAsync(job, source, report);
            await using var target = await WorkerVault.OpenAsync(
                job.Vault,
                assignment,
                VaultUse.Shared,
                talk,
                time,
                source.Working
            );
            var copy = new SnapshotCopy(source.Repository, target.Repository, target.Lock, report, time);
            var copied = await target.WhileLockedAsync(() =>
                copy.RunAsync(snapshots, outcome => talk.Log(SnapshotCopy.Describe(outcome)), target.Working)
            );
            return report.Completed(
                SnapshotCopy.Summarize(copied),
                ("snapshots", snapshots.Count),
                ("copied", copied.Count),
                ("addedBytes", copied.Sum(outcome => outcome.AddedBytes))
            );
        });
    }

    private async Task<IReadOnlyList<Snapshot>> ChooseAsync(CopyJob job, WorkerVault source, WorkerReport report)
    {
        if (job.Seed is { } seed)
        {
            var plan = await SnapshotCopy.PlanSeedAsync(source.Repository, seed, source.Working);
            plan.RefuseIncomplete();
            return plan.Snapshots;
        }

        var all = await SnapshotFiles.ListAsync(source.Repository, LockedVault.LeftOut(report.Warn), source.Working);
        return SnapshotChoiceOptions.Choose(all, job.Snapshots, SnapshotChoiceOptions.Any(time));
    }
}
