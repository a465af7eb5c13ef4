using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Databases;

namespace Holdfast.Workers.Jobs;

/// <summary>One attempt to restore or dump a database. It never overwrites, so it cannot resume.</summary>
internal sealed class DatabaseRestoreRun(
    RestoreJob job,
    DatabaseWanted database,
    VaultRepository vault,
    WorkerReport report,
    WorkerTalk talk,
    TimeProvider time
)
{
    private readonly DatabaseRestoreMeter _meter = new(time);

    public LocalCluster? Cluster { get; init; }

    public async Task<WorkerMessage.Result> RunAsync(CancellationToken stop)
    {
        if (job.FinalPath is { } final)
            DataDirectorySwap.RequireMovable(final);
        var target = DatabaseRestorePoint.TargetOf(database);
        var (chain, _) = await DatabaseRestorePoint.ChainAsync(vault, database, report.Warn, stop, Cluster);
        var engine = DatabaseEngines.Of(chain[0].Facts, job.Programs, time);
        var restored = await report.WhileAsync(
            () =>
                database.Only is { } only
                    ? new DatabaseRehearsal(engine, vault, time) { Meter = _meter }.DumpAsync(
                        chain,
                        target,
                        database.Base,
                        new(only, job.Target) { Tables = [.. database.Tables ?? []], AsText = true },
                        DatabaseEngines.DefaultScratch,
                        stop
                    )
                    : engine.RestoreAsync(
                        new()
                        {
                            Vault = vault,
                            Chain = chain,
                            Folder = job.Target,
                            Target = target,
                            Base = database.Base,
                            ReplaceSource = database.ReplaceSource,
                            FinalFolder = job.FinalPath,
                            Meter = _meter,
                        },
                        stop
                    ),
            _meter.Read
        );
        foreach (var warning in restored.Warnings)
            report.Warn(warning);
        var result = database.Only is null ? Restored(restored) : Dumped(restored);
        return SnapshotDefects.RepairFailure(restored.Base.Snapshot, job.Target) is { } failure
            ? throw failure
            : result;
    }

    private WorkerMessage.Result Restored(RestoredDatabase restored)
    {
        // The recovery that moves the directory also starts the server.
        foreach (var note in job.FinalPath is null ? restored.Notes : [])
            talk.Log(note);
        if (restored.StartCommand is not null && job.FinalPath is null)
            talk.Log($"Start the server: {restored.StartCommand}");
        if (restored.ConnectCommand is { } connect)
            talk.Log($"Connect to it: {connect}");
        var role = database.ReplaceSource ? "the source's replacement" : "an isolated copy";
        return report.Completed(
            $"Restored '{database.Name}' to {restored.Folder} as {role}, from base {restored.Base.Snapshot.ShortId}. "
                + $"The job's log has the {(restored.StartCommand is null ? "next steps" : "start command")}.",
            [("bytes", restored.Bytes), ("logs", restored.Logs.Count), .. PointOf(restored).ToFigures()]
        );
    }

    private static ReachedPoint PointOf(RestoredDatabase restored) =>
        new(restored.Base.Snapshot.Id, restored.End!.LastCommit, restored.End.LogUntil)
        {
            Timeline = restored.Timeline,
            NewTimeline = restored.End.Promotion?.Timeline,
            ForksAfter = restored.End.Promotion?.After,
            ForksBy = restored.End.Promotion?.By,
        };

    private WorkerMessage.Result Dumped(RestoredDatabase restored)
    {
        var bytes = new FileInfo(job.Target).Length;
        return report.Completed(
            $"Dumped '{database.Only}' to {job.Target}: {SizeText.Format(bytes)}.",
            ("bytes", bytes),
            ("logs", restored.Logs.Count)
        );
    }
}
