using System.Collections.Immutable;
using Holdfast.Agent.Jobs.Protocol;
using Holdfast.Cli.Databases;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Workers;

/// <summary>
/// Backs up the database server that runs here, or its log. The chain is the name's, so it goes on wherever the database's role goes. An online backup belongs to its session with the server:
/// an attempt after the first reads anew, and what was stored before is found in the vault.
/// </summary>
internal sealed class DatabaseWorker(TimeProvider time) : IWorker
{
    public async Task<WorkerMessage.Result> RunAsync(WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop)
    {
        var (name, type) = (assignment.Needed("database"), assignment.Text("type") ?? "incremental");
        await using var opened = await WorkerVault.OpenAsync(assignment, exclusive: false, talk, time, stop);
        return await opened.WhileLockedAsync(async () =>
        {
            var snapshots = await SnapshotFiles.ListAsync(opened.Repository, (_, _) => { }, opened.Working);
            // A piece of log is never removed for being late: it may be the only copy of what is in it, and twice harms nobody.
            var late = assignment.Late.Except(snapshots.Where(snapshot => DatabaseFacts.Of(snapshot)?.Type == DatabaseBackupType.Log).SelectMany(log => new[] { log.Id, log.LastingId })).ToList();
            return await LateSnapshots.ReplaceAsync(opened.Repository, snapshots, late, talk.Log, async others =>
                assignment.FindWritten(others) ?? await BackupCommands.AroundAsync(assignment, talk, () => BackUpAsync(assignment, opened, others, name, type, talk), opened.Working), opened.Working);
        });
    }

    private async Task<WorkerMessage.Result> BackUpAsync(WorkerAssignment assignment, WorkerVault opened, IReadOnlyList<Snapshot> snapshots, string name, string type, WorkerTalk talk)
    {
        var begun = time.GetTimestamp();
        var result = type == "log" ? await SaveLogAsync(assignment, name, opened, talk) : await SaveBaseAsync(assignment, name, TypeOf(type, assignment, name, snapshots, talk), opened, talk);
        if (result is null)
        {
            // A completed run counts towards the RPO, so an empty spool must really mean that nothing is due.
            ArchiveHealth.RequireWorking(name, new WalSpool(assignment.Needed("spool")), DatabaseCatalog.Of(snapshots), time.GetUtcNow());
            return new WorkerMessage.Result(Completed: true, $"{name} has no new WAL");
        }

        if (result.Gap is { } gap)
        {
            // Permanent, because a second attempt would find the snapshot and report success.
            var error = WalGaps.Error(gap);
            return new WorkerMessage.Result(Completed: false, $"{error.Message} {error.Hint} [{error.Code}]", ErrorClass.Permanent, Snapshot: result.Saved.Snapshot.Id);
        }

        foreach (var warning in DatabaseTexts.Warnings(result)) talk.Log("warning: " + warning);
        var problem = result.ArchiveProblem is null ? "" : "; " + result.ArchiveProblem.TrimEnd('.');
        var (facts, counts) = (result.Saved.Facts, result.Counts);
        return new WorkerMessage.Result(
            Completed: true, $"{DatabaseFacts.TypeText(facts.Type)} backup of {name}, snapshot {result.Saved.Snapshot.ShortId}{problem}", Snapshot: result.Saved.Snapshot.Id,
            Figures: ImmutableSortedDictionary<string, long>.Empty.Add("files", counts.Files).Add("bytes", counts.ProcessedBytes).Add("bytesRead", counts.ReadBytes).Add("bytesAdded", counts.AddedPackedBytes)
                .Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds)
                .AddRange(result.ArchiveProblem is null ? [] : [KeyValuePair.Create(JobSignals.ArchiveFailingFigure, 1L)]));
    }

    private Task<DatabaseBackupResult?> SaveLogAsync(WorkerAssignment assignment, string name, WorkerVault opened, WorkerTalk talk)
    {
        var folder = assignment.Needed("spool");
        new WalSpool(folder).RequireExists();
        return new PostgresLogBackup(opened.Repository, time, assignment.RecorderTo(talk, HeldVolumes.OfDatabase(assignment.Attached, folder))).RunAsync(name, new WalSpool(folder), opened.Working);
    }

    private async Task<DatabaseBackupResult?> SaveBaseAsync(WorkerAssignment assignment, string name, DatabaseBackupType type, WorkerVault opened, WorkerTalk talk)
    {
        var engine = DatabaseEngines.Running(
            assignment.Text("engine") ?? PostgresEngine.EngineName, name, assignment.Needed("data"), assignment.Text("superuser"), assignment.Text("socket"), assignment.Text("programs"), time);
        if (assignment.Attempt > 1) talk.Log($"attempt {assignment.Attempt} restarts the base backup, which cannot be resumed; data already in the vault is not uploaded again");
        var backup = new DatabaseBackup(opened.Repository, time, assignment.RecorderTo(talk, HeldVolumes.OfDatabase(assignment.Attached, assignment.Needed("data"))));
        return await talk.WhileTellingAsync(() => backup.Progress, time, () => backup.RunAsync(engine, type, issue => talk.Log($"{issue.Path}: {issue.Message}"), opened.Working));
    }

    private DatabaseBackupType TypeOf(string type, WorkerAssignment assignment, string name, IReadOnlyList<Snapshot> snapshots, WorkerTalk talk)
    {
        var wanted = type switch { "full" => DatabaseBackupType.Full, "differential" => DatabaseBackupType.Differential, _ => DatabaseBackupType.Incremental };
        return FullBackups.IsDue(assignment, DatabaseCatalog.Of(snapshots).LastOrDefault(entry => entry.Facts.Name == name && entry.Facts.Type == DatabaseBackupType.Full)?.Snapshot, talk.Log) ? DatabaseBackupType.Full : wanted;
    }
}
