using System.Text.Json;
using Holdfast.Blocks.Exports;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Exports an image. A later attempt starts over. Once an attempt may have published the file, none overwrites it,
/// because a virtual machine may have written to it since.
/// </summary>
internal sealed class ExportWorker(TimeProvider time) : Worker<ExportJob>(ExportJob.Kind)
{
    protected override bool ConflictsArePermanent => true;

    protected override async Task<WorkerMessage.Result> RunAsync(
        ExportJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var report = new WorkerReport(talk, time);
        await using var vault = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Read, talk, time, stop);
        await OpenedVault.LoadIndexAsync(vault.Repository, report.Warn, stop);
        var overwrite = job.Overwrite && assignment.Checkpoint is null;
        var request = new ExportRequest(job.Format, Path.GetFullPath(job.Target), overwrite)
        {
            Image = new(job.ImageFormat),
            BeforePublish = () => talk.CheckpointAsync(JsonElement.Parse("\"publishing\""), stop),
        };
        var (summary, snapshot) = await new SnapshotExport(vault.Repository, report, time).RunAsync(
            SnapshotChoice.Parse(job.Snapshot),
            SnapshotSelection.ForJob(assignment, time),
            request,
            stop
        );
        var result = report.Completed(
            summary.Describe(),
            ("bytes", summary.ImageBytes),
            ("writtenBytes", summary.AllocatedBytes)
        );
        var failure = SnapshotDefects.RepairFailure(snapshot, request.Target);
        return failure is not null ? ResultOf(failure) with { Figures = result.Figures } : result;
    }
}
