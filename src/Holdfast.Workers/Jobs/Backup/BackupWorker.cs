using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Model.Points;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Hooks;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Runs a <see cref="FileBackup"/> as a job, with its checkpoints in the cluster's store.</summary>
internal sealed class BackupWorker(TimeProvider time) : SnapshotWorker<BackupJob>(BackupJob.Kind)
{
    // A MiB below what is promised: what an attempt reads of the vault to go on counts too.
    private const long CheckpointBytes = 63 * 1024 * 1024;

    protected override TimeProvider Time => time;

    protected override void Validate(BackupJob job, JobOptionsReader reader)
    {
        reader.Try("source", () => SourceOf(job));
        reader.Try("exclude", () => new PatternList(job.Exclude));
        reader.Try(BackupExclusions.IgnoringCaseKey, () => new PatternList([.. job.Exclusions?.IgnoringCase ?? []]));
        reader.Try(BackupExclusions.IfPresentKey, () => job.Exclusions?.IfPresent?.Select(DirectoryTag.Parse).ToList());
    }

    protected override async Task<WorkerMessage.Result> RunAsync(
        BackupJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        if (job.Machine)
            MachineProbe.RequireRoot("A machine backup");
        var (wanted, volumes) = Protected(job, assignment.Job);
        var filter = ExclusionFilter
            .Create(job.Exclude, job.Exclusions, warning => talk.Log($"warning: {warning}"))
            .Excluding([.. volumes, .. VmBackups.ExcludeRecoveryDirectories(assignment, wanted, talk)]);
        // Its snapshot names only what it holds: else rules of how long to keep would count it in place of one that has all.
        var (paths, missing) = (wanted.Where(Path.Exists).ToList(), wanted.Where(path => !Path.Exists(path)).ToList());
        if (paths.Count == 0)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "backup.path-missing",
                $"{Missing(missing)}: there is nothing to back up.",
                "Check the job's paths and their mounts."
            );
        return await RunAttemptAsync(job.Vault, job.Settings, assignment, talk, BackUpAsync, stop);

        async Task<WorkerMessage.Result> BackUpAsync(WorkerVault opened, IReadOnlyList<Snapshot> all, BackupHooks hooks)
        {
            var (vault, node) = (opened.Repository, new LocalNode(assignment.StateDirectory, talk.Log));
            await vault.LoadIndexAsync(opened.Working);
            var trees = new BackupRequest
            {
                Sources = job.Machine ? [] : [.. paths.Select(path => new BackupSource(path))],
                Filter = filter,
                Databases = new(Time)
                {
                    PrefersBackupApi = assignment.MinimumConsistency() == SnapshotConsistency.Application,
                },
                Zone = TimeZoneInfo.Utc, // The same on every node, or a change of the owner would change every tree.
                CountTotals = true,
                Resume = await CheckpointStore.ReadAsync(vault, assignment.Checkpoint, opened.Working),
                CheckpointBytes = CheckpointBytes,
                OnCheckpoint = async (checkpoint, token) =>
                    await talk.CheckpointAsync(await CheckpointStore.WriteAsync(vault, checkpoint, token), token),
                OnIssue = issue => talk.Log($"{issue.Path}: {issue.Message}"),
            };
            if (trees.Resume is { } resume)
                talk.Log($"resuming from {resume.SavedBytes} bytes on; files that changed since are read again");
            var full = all.OfHost(job.Host).NewestFirst().FirstOrDefault(one => one.Facts.Type == SnapshotType.Full);
            var shared = assignment.Shared.Select(disk => new SharedDisk(disk.Id, disk.Folder, disk.Device));
            var machine = job.Machine ? node.CreateMachineOptions(shared, vault.Backend.Location) : null;
            var (source, attempt) = (SourceOf(job), $"{assignment.Run}-{assignment.Attempt}");
            var guests = new VmBackups(vault, assignment, talk, Time);
            var request = new FileBackupRequest
            {
                Trees = node.WithoutSecrets(trees),
                Host = job.Host,
                Tags = job.Settings.Tags,
                Excludes = [.. filter.Excludes.Texts],
                Paths = paths,
                MissingPaths = missing,
                HasParentPerPath = true,
                Force = FullBackups.IsDue(job.Settings, assignment.Due, full, talk.Log),
                AllowEmpty = job.AllowEmpty,
                DetectsSuspectChange = job.SqlServer is null,
                OwnMountPoints = [.. assignment.Shared.Select(disk => disk.Folder), .. node.ListMountPoints()],
                Machine = machine is null ? null : machine with { Source = source },
                VolumeSnapshots = new(assignment.Job, attempt, assignment.MethodsFor(source, talk), talk.Log)
                {
                    Source = source,
                    ExcludesOtherVolumes = job.OneFileSystem,
                },
                Hooks = hooks,
                SqlServer = job.SqlServer is { } sql
                    ? new(
                        assignment.Job,
                        sql.Directory,
                        sql.Instance,
                        sql.LoginFile,
                        SqlServerScripts.Backup(sql),
                        talk.Log
                    )
                    : null,
                Participant = new ClusterBackupParticipant(job.Host, assignment, guests, talk),
            };
            var backup = new FileBackup(vault, Time);
            var outcome = await talk.WhileTellingAsync(
                () => backup.Progress,
                Time,
                () => backup.RunAsync(request, opened.Lock, all, opened.Working)
            );
            outcome.Describe(talk.Log, warning => talk.Log($"warning: {warning}"));
            return ResultOf(outcome, missing, backup.Progress.Issues);
        }
    }

    private WorkerMessage.Result ResultOf(FileBackupOutcome outcome, List<string> missing, long issues)
    {
        var (snapshot, counts) = (outcome.Snapshot, outcome.Result.Counts);
        var isMissed = snapshot.Facts.MissedSources.Count > 0;
        return new WorkerMessage.Result(
            Completed: !isMissed,
            ReasonOf(outcome, missing) + NotesOn(outcome.Machine, snapshot, outcome.Dropped),
            isMissed ? ErrorClass.Permanent : null,
            Snapshot: snapshot.Id,
            Figures: ImmutableSortedDictionary<string, long>
                .Empty.Add("files", counts.Files)
                .Add("bytes", counts.ProcessedBytes)
                .Add("bytesRead", counts.ReadBytes)
                .Add("bytesAdded", counts.AddedPackedBytes)
                .Add("issues", issues)
                .Add(RunFigures.Incomplete, snapshot.Facts.IsIncomplete ? 1 : 0)
                .Add("incremental", snapshot.Facts.Type == SnapshotType.Full ? 0 : 1)
                .Add("snapshotUnixSeconds", snapshot.Time.ToUnixTimeSeconds())
                .Add("milliseconds", (long)(Time.GetUtcNow() - snapshot.Time).TotalMilliseconds)
                .AddRange(snapshot.Facts.ChangedFiles is [] ? [] : [new(BackupJob.KeptChangingFigure, 1)])
        );
    }

    private static string NotesOn(MachineDescription? machine, Snapshot snapshot, DroppedPaths? dropped) =>
        (snapshot.Facts.Suspicion is { } suspicion ? $"; it is suspect: {suspicion}" : "")
        + (
            snapshot.Facts.Dropouts.Where(one => !one.IsMount).ToList() is [_, ..] left
                ? $"; {Dropout.Describe(left)}"
                : ""
        )
        + (snapshot.Facts.ChangedFiles is [_, ..] changed ? $"; {ChangedFilesText.Of(changed)}" : "")
        + (snapshot.Facts.LiveVolumes.Count > 0 ? $"; read live: {string.Join(", ", snapshot.Facts.LiveVolumes)}" : "")
        + (dropped is null ? "" : $"; {dropped.Count} excluded by size or a marker file: see the job's log")
        + (machine?.RecoveryKey is { } key ? $"; node keys sealed to recovery key {key}" : "")
        + (machine?.LayoutProblem is { } problem ? $"; no bare-metal recovery: {problem}" : "");

    private static string ReasonOf(FileBackupOutcome outcome, List<string> missing)
    {
        var (snapshot, findings) = (outcome.Snapshot, outcome.Findings);
        if (outcome.DatabaseError is { } error)
            return $"{error.Message} {error.Hint} Snapshot {snapshot.ShortId} has the other files "
                + $"and is marked incomplete [{error.Code}]";
        var name = $"snapshot {snapshot.ShortId}";
        if (missing.Count > 0)
            return $"{Missing(missing)}; the rest is in {name} [backup.path-missing]";
        if (findings.FirstOrDefault(finding => finding.IsMissed) is { } missed)
            return $"{missed}; {name} is incomplete. "
                + $"{missed.Advice ?? "If a source may be empty, set allow-empty"} [backup.source-empty]";
        if (snapshot.Facts.IsIncomplete)
            return $"{name}, but some files could not be read: see the job's log";
        return findings.Count > 0 ? $"{name}, but {findings[0]}" : name;
    }

    private static string Missing(List<string> paths) =>
        $"{string.Join(" and ", paths)} {(paths.Count == 1 ? "does" : "do")} not exist here";

    /// <summary>What is read.</summary>
    private static TreeSource SourceOf(BackupJob job) =>
        job.Source switch
        {
            null or "auto" => TreeSource.Auto,
            "live" => TreeSource.Live,
            "snapshot" => TreeSource.Snapshot,
            var other => throw new HoldfastException(
                ErrorKind.Invalid,
                "backup.bad-source",
                $"source is '{other}'.",
                "Use auto, live or snapshot."
            ),
        };

    /// <summary>What is backed up, and what of it is not: paths, and volumes that one setting puts in or out.</summary>
    private static (IReadOnlyList<string> Paths, IReadOnlyList<string> Excludes) Protected(BackupJob job, string name)
    {
        if (job.Machine)
            return (["/"], []);
        var volumes = job.Volumes;
        var (wanted, unwanted) = (
            volumes.Where(volume => volume.Value == "in").Select(volume => volume.Key),
            volumes.Where(volume => volume.Value == "out").Select(volume => volume.Key).ToList()
        );
        string[] paths =
        [
            .. job
                .Paths.Concat(wanted)
                .Where(path => !unwanted.Select(PathParts.Clean).Contains(PathParts.Clean(path)))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
        if (paths.Length == 0)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "backup.no-sources",
                $"Job {name} excludes all its volumes.",
                "Include one: volumes: { /path: in }."
            );
        return (paths, [.. unwanted.Select(OtherVolumes.PatternOf)]);
    }
}
