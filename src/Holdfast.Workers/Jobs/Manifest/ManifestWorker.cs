using Holdfast.Contracts.Client;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Stores the cluster's manifest.</summary>
internal sealed class ManifestWorker(TimeProvider time) : Worker<ManifestJob>(ManifestJob.Kind)
{
    protected override async Task<WorkerMessage.Result> RunAsync(
        ManifestJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var report = new WorkerReport(talk, time);
        using var agent = new NodeApiClient(AgentSocket.Find(null, talk.Environment), time);
        await using var opened = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Shared, talk, time, stop);
        var (vault, working) = (opened.Repository, opened.Working);
        return await opened.WhileLockedAsync(async () =>
        {
            var all = await SnapshotFiles.ListAsync(vault, (_, _) => { }, working);
            await vault.LoadIndexAsync(working);
            return await LateSnapshots.ReplaceAsync(vault, all, assignment.Late, talk.Log, BackUpAsync, working);
        });

        async Task<WorkerMessage.Result> BackUpAsync(IReadOnlyList<Snapshot> snapshots)
        {
            if (assignment.FindWritten(snapshots) is { } written)
                return written;
            var snapshot = await new ManifestBackup(agent, vault, time, report.Warn).RunAsync(
                snapshots,
                job.Host,
                working
            );
            var saved = await assignment
                .RecorderTo(talk, job.Tags, ([], SnapshotRest.Unknown))
                .WriteAsync(vault, opened.Lock, snapshot, working);
            var result = report.Completed(
                $"cluster manifest, snapshot {saved.ShortId}{(saved.Facts.RecoveryKey is { } key ? $", sealed to recovery key {key}" : "")}.",
                ("bytes", saved.Facts.UsedBytes ?? 0),
                ("snapshotUnixSeconds", saved.Time.ToUnixTimeSeconds())
            );
            return result with { Snapshot = saved.Id };
        }
    }
}
