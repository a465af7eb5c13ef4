using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Repairs a part of a vault. It needs no checkpoint, because each attempt plans from the vault's current state.</summary>
internal sealed class RepairWorker(TimeProvider time) : Worker<RepairJob>(RepairJob.Kind)
{
    protected override bool ConflictsArePermanent => true;

    protected override void Validate(RepairJob job, JobOptionsReader reader)
    {
        if (job.Part == RepairPart.Packs)
            reader.Try("packs", () => VaultRepair.ParsePacks(job.Ids));
    }

    protected override async Task<WorkerMessage.Result> RunAsync(
        RepairJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var report = new WorkerReport(talk, time);
        await using var vault = await WorkerVault.OpenAsync(
            job.Vault,
            assignment,
            VaultUse.Exclusive,
            talk,
            time,
            stop,
            asItIs: true
        );
        var repair = new VaultRepair(vault.Repository, vault.Lock, apply: true, report.Warn, time)
        {
            OnStage = stage => talk.Progress(new WorkerMessage.Progress(0, Path: stage)),
        };
        var outcome = await vault.WhileLockedAsync(() =>
            job.Part switch
            {
                RepairPart.Index => repair.IndexAsync(job.ReadAllPacks, vault.Working),
                RepairPart.Packs => repair.PacksAsync(VaultRepair.ParsePacks(job.Ids), vault.Working),
                RepairPart.Snapshots => repair.SnapshotsAsync(
                    [.. job.Ids],
                    SnapshotSelection.Any(time) with
                    {
                        Trash = true,
                    },
                    job.Forget,
                    vault.Working
                ),
                _ => throw new System.Diagnostics.UnreachableException(),
            }
        );
        foreach (var detail in outcome.Details)
            talk.Log(detail);
        var result = report.Completed(
            outcome.Summary,
            ("findings", outcome.Line.Found.Count),
            ("snapshotsRewritten", outcome.Line.Snapshots.Count)
        );
        if (outcome.Failure is { } failure)
            result = ResultOf(failure) with { Figures = result.Figures };
        return outcome.Line.DataLost ? WorkerReport.Partial(result) : result;
    }
}
