using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Hooks;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Databases;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Backs up the database server that runs here, or its log. The chain is the name's, so it goes on wherever the database's role goes. An online backup belongs to its session with the server:
/// an attempt after the first reads anew, and what was stored before is found in the vault.
/// </summary>
internal sealed class DatabaseWorker(TimeProvider time) : SnapshotWorker<DatabaseJob>(DatabaseJob.Kind)
{
    protected override TimeProvider Time => time;

    protected override void Validate(DatabaseJob job, JobOptionsReader reader) =>
        reader.Choice("engine", DatabaseEngines.Names);

    protected override async Task<WorkerMessage.Result> RunAsync(
        DatabaseJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        if (job is { Role: { } role, Directory.Length: 0 })
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "database.not-found",
                $"There is no replicated database {role} for this job to back up.",
                "Create the database again, or delete the job."
            );
        }

        LogBackupResult? wal = null;
        var result = await RunAttemptAsync(job.Vault, job.Settings, assignment, talk, SaveAsync, stop);
        if (job.Settings.Type != "log" || !result.Completed)
            return result;
        if (wal is { HasListed: true })
            await LogJobMerge.RunAsync(job.Vault, job.Name, assignment, talk, time, stop);
        return WithSecuredTime(job, result, wal);

        Task<WorkerMessage.Result> SaveAsync(WorkerVault opened, IReadOnlyList<Snapshot> all, BackupHooks hooks) =>
            hooks.RunAsync(() => BackUpAsync(opened, all), IsSuccess, opened.Working);

        async Task<WorkerMessage.Result> BackUpAsync(WorkerVault opened, IReadOnlyList<Snapshot> snapshots)
        {
            var begun = time.GetTimestamp();
            if (job.Settings.Type != "log")
            {
                var type = TypeOf(job, assignment.Due, snapshots, talk);
                return ResultOf(job, await SaveBaseAsync(job, assignment, type, opened, talk), begun, talk);
            }

            wal = await SaveLogAsync(job, assignment, opened, talk);
            return WalResultOf(job, wal, begun, talk);
        }
    }

    /// <param name="wal">Null if an earlier attempt wrote the snapshot. Its segment switch may have failed.</param>
    private static WorkerMessage.Result WithSecuredTime(
        DatabaseJob job,
        WorkerMessage.Result ended,
        LogBackupResult? wal
    )
    {
        var figures = (ended.Figures ?? ImmutableSortedDictionary<string, long>.Empty).Add(
            DatabaseJob.VaultFigure,
            job.Vault.Digest()
        );
        if (wal is { Warning: null })
            return ended with { Figures = figures };
        var until = wal?.SecuredUntil?.ToUnixTimeMilliseconds() ?? 0;
        return ended with { Figures = figures.Add(DatabaseJob.SecuredUntilFigure, until) };
    }

    private WorkerMessage.Result WalResultOf(DatabaseJob job, LogBackupResult saved, long begun, WorkerTalk talk)
    {
        var ended = ResultOf(job, saved.Stored, begun, talk);
        foreach (var warning in saved.Warnings)
        {
            talk.Log("warning: " + warning);
            if (ended.Completed)
                ended = ended with { Reason = $"{ended.Reason}. {warning.TrimEnd('.')}" };
        }

        var figures = ended.Figures ?? ImmutableSortedDictionary<string, long>.Empty;
        if (saved.IsArchiveFailing)
            ended = ended with { Figures = figures.SetItem(DatabaseJob.ArchiveFailingFigure, 1) };
        else if (saved.StatementProblem is not null)
            ended = ended with { Figures = figures.Add(DatabaseJob.StatementsFigure, 1) };

        return WithWalFigures(ended, saved, talk);
    }

    /// <summary>Every WAL run reports them, also one that stored nothing, so that their alert stays open.</summary>
    private static WorkerMessage.Result WithClosedGaps(WorkerMessage.Result ended, IReadOnlyList<ClosedLogGap> gaps)
    {
        if (gaps.Count == 0 || !ended.Completed)
            return ended;

        var figures = ended.Figures ?? ImmutableSortedDictionary<string, long>.Empty;
        return ended with
        {
            Reason = $"{ended.Reason}. {gaps[^1].Message.TrimEnd('.')}",
            Figures = figures.Add(DatabaseJob.ClosedGapsFigure, gaps.Count),
        };
    }

    /// <summary>The figures tell every member which part of its spool this vault no longer needs.</summary>
    private static WorkerMessage.Result WithWalFigures(
        WorkerMessage.Result ended,
        LogBackupResult saved,
        WorkerTalk talk
    )
    {
        var result = WithClosedGaps(ended, saved.ClosedGaps);
        if (saved.Reached is not var (system, last))
            return result;

        var figures = (result.Figures ?? ImmutableSortedDictionary<string, long>.Empty)
            .Add(DatabaseJob.SystemFigure, (long)ulong.Parse(system, CultureInfo.InvariantCulture))
            .Add(DatabaseJob.TimelineFigure, Convert.ToInt64(last[..8], 16))
            .Add(DatabaseJob.SegmentFigure, PositionOf(last));
        if (saved.EarlierGap is not { } gap)
            return result with { Figures = figures };

        // The run still completes: the newest base backup protects every new commit.
        var missing =
            gap.First == gap.Last ? $"WAL segment {gap.First}" : $"WAL segments between {gap.First} and {gap.Last}";
        talk.Log(
            $"warning: The vault lacks {missing}, so times from there to the next base backup cannot be restored. "
                + $"If another member has that WAL in {MemberFiles.Spool}, move the role there and run this job."
        );
        return result with
        {
            Reason = $"{ended.Reason}; before the newest base backup, the vault lacks {missing}",
            Figures = figures
                .Add(DatabaseJob.GapFirstFigure, PositionOf(gap.First))
                .Add(DatabaseJob.GapLastFigure, PositionOf(gap.Last)),
        };

        static long PositionOf(string segment) => Convert.ToInt64(segment[8..], 16);
    }

    private WorkerMessage.Result ResultOf(DatabaseJob job, DatabaseBackupResult? result, long begun, WorkerTalk talk)
    {
        var (name, log) = (job.Name, EngineCapabilities.LogNameOf(job.Engine));
        if (result is null)
            return new WorkerMessage.Result(Completed: true, $"{name} has no new {log}");

        if (result.Gap is { } gap)
        {
            // Permanent, because a second attempt would find the snapshot and report success.
            var error = result.Saved.LogRules!.GapError(gap);
            return new WorkerMessage.Result(
                Completed: false,
                $"{error.Message} {error.Hint} [{error.Code}]",
                ErrorClass.Permanent,
                Snapshot: result.Saved.Snapshot.Id
            );
        }

        foreach (var warning in DatabaseTexts.Warnings(result))
            talk.Log("warning: " + warning);
        var risks = result.ReplayRisks;
        var problem = result.ArchiveProblem is null ? "" : "; " + result.ArchiveProblem.TrimEnd('.');
        problem += string.Concat(risks.Select(risk => ". " + risk.TrimEnd('.')));
        var (facts, counts) = (result.Saved.Facts, result.Counts);
        return new WorkerMessage.Result(
            Completed: true,
            $"{DatabaseFacts.TypeText(facts.Type)} backup of {name}, snapshot {result.Saved.Snapshot.ShortId}{problem}",
            Snapshot: result.Saved.Snapshot.Id,
            Figures: ImmutableSortedDictionary<string, long>
                .Empty.Add("files", counts.Files)
                .Add("bytes", counts.ProcessedBytes)
                .Add("bytesRead", counts.ReadBytes)
                .Add("bytesAdded", counts.AddedPackedBytes)
                .Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds)
                .AddRange(
                    result.ArchiveProblem is null ? [] : [KeyValuePair.Create(DatabaseJob.ArchiveFailingFigure, 1L)]
                )
                .AddRange(
                    risks.Count == 0 ? [] : [KeyValuePair.Create(DatabaseJob.ReplayRisksFigure, (long)risks.Count)]
                )
        );
    }

    private Task<LogBackupResult> SaveLogAsync(
        DatabaseJob job,
        WorkerAssignment assignment,
        WorkerVault opened,
        WorkerTalk talk
    )
    {
        var volumes = HeldVolumes.OfDatabase(assignment.Attached, job.Directory);
        var recorder = assignment.RecorderTo(talk, job.Settings.Tags, volumes);
        return EngineOf(job).SaveLogAsync(opened.Repository, opened.Lock, recorder, opened.Working);
    }

    private IDatabaseEngine EngineOf(DatabaseJob job) =>
        DatabaseEngines.Create(
            job.Engine ?? EngineCapabilities.Default.Name,
            new()
            {
                Name = job.Name,
                DataFolder = job.ReadsSpool ? null : job.Directory,
                Spool = job.ReadsSpool ? job.Directory : null,
                User = job.Superuser,
                Socket = job.Socket,
                OptionFile = job.OptionFile,
                CloneDirectory = job.CloneDirectory,
                AcceptsStatements = job.AcceptsStatements,
                Programs = job.Programs,
                Time = time,
            }
        );

    private async Task<DatabaseBackupResult?> SaveBaseAsync(
        DatabaseJob job,
        WorkerAssignment assignment,
        DatabaseBackupType type,
        WorkerVault opened,
        WorkerTalk talk
    )
    {
        var engine = EngineOf(job);
        if (assignment.Attempt > 1)
            talk.Log(
                $"attempt {assignment.Attempt} restarts the base backup, which cannot be resumed; data already in the vault is not uploaded again"
            );
        var backup = new DatabaseBackup(
            opened.Repository,
            time,
            assignment.RecorderTo(talk, job.Settings.Tags, HeldVolumes.OfDatabase(assignment.Attached, job.Directory))
        );
        return await talk.WhileTellingAsync(
            () => backup.Progress,
            time,
            () => backup.RunAsync(engine, type, issue => talk.Log($"{issue.Path}: {issue.Message}"), opened.Working)
        );
    }

    private static DatabaseBackupType TypeOf(
        DatabaseJob job,
        DateTimeOffset due,
        IReadOnlyList<Snapshot> snapshots,
        WorkerTalk talk
    )
    {
        var wanted = job.Settings.Type switch
        {
            "full" => DatabaseBackupType.Full,
            "differential" => DatabaseBackupType.Differential,
            _ => DatabaseBackupType.Incremental,
        };
        return FullBackups.IsDue(
            job.Settings,
            due,
            DatabaseCatalog
                .Of(snapshots)
                .LastOrDefault(entry => entry.Facts.Name == job.Name && entry.Facts.Type == DatabaseBackupType.Full)
                ?.Snapshot,
            talk.Log
        )
            ? DatabaseBackupType.Full
            : wanted;
    }
}
