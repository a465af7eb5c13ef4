using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Backs up trees to a vault. Blobs are written as they come: those of a worker that came too late harm nobody. The snapshot is sealed first, its name is claimed in the ledger,
/// and only then it is written.
/// </summary>
internal sealed class BackupWorker(TimeProvider time) : Worker<BackupJob>(BackupJob.Kind)
{
    // A MiB below what is promised: what an attempt reads of the vault to go on counts too.
    private const long CheckpointBytes = 63 * 1024 * 1024;

    protected override void Validate(BackupJob job, JobOptionsReader reader)
    {
        reader.Try("source", () => SourceOf(job));
        reader.Try("exclude", () => new PatternList(job.Exclude));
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
        var (wanted, excludes) = Protected(job, assignment.Job);
        // Its snapshot names only what it holds: else rules of how long to keep would count it in place of one that has all.
        var (paths, missing) = (wanted.Where(Path.Exists).ToList(), wanted.Where(path => !Path.Exists(path)).ToList());
        if (paths.Count == 0)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "backup.path-missing",
                $"{Missing(missing)}: there is nothing to back up.",
                "Check the job's paths and their mounts."
            );
        await using var opened = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Shared, talk, time, stop);
        return await opened.WhileLockedAsync(() =>
            RunLockedAsync(job, assignment, opened, paths, excludes, talk, stop)
        );
    }

    private async Task<WorkerMessage.Result> RunLockedAsync(
        BackupJob job,
        WorkerAssignment assignment,
        WorkerVault opened,
        IReadOnlyList<string> paths,
        IReadOnlyList<string> excludes,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var (vault, working) = (opened.Repository, opened.Working);
        // The index before the snapshots: what a snapshot of the list needs is then in the index.
        await vault.LoadIndexAsync(working);
        return await LateSnapshots.ReplaceAsync(
            vault,
            await SnapshotFiles.ListAsync(vault, (_, _) => { }, working),
            assignment.Late,
            talk.Log,
            async snapshots =>
                assignment.FindWritten(snapshots)
                ?? await BackupCommands.AroundAsync(
                    job.Settings,
                    talk,
                    () => BackUpAsync(job, assignment, opened, snapshots, paths, excludes, talk, stop),
                    working
                ),
            working
        );
    }

    private async Task<WorkerMessage.Result> BackUpAsync(
        BackupJob job,
        WorkerAssignment assignment,
        WorkerVault opened,
        IReadOnlyList<Snapshot> snapshots,
        IReadOnlyList<string> paths,
        IReadOnlyList<string> excludes,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var (vault, working) = (opened.Repository, opened.Working);
        var host = job.Host;
        var begun = time.GetUtcNow(); // Before the state is taken: what was changed later the next backup reads again.
        await using var machine = job.Machine
            ? await HoldMachineAsync(job, assignment, vault.Backend.Location, talk, working)
            : null;
        if (machine is not null)
            (paths, excludes) = (
                [.. machine.Sources.Select(source => source.Path).Order(StringComparer.Ordinal)],
                [.. machine.Excludes, .. excludes, .. machine.SecretExcludes]
            );
        else
            excludes =
            [
                .. excludes,
                .. SealedNodeState.ExcludesFor(
                    StateOf(assignment),
                    paths.Select(path => new BackupSource(path)),
                    talk.Log
                ),
            ];
        var chain = snapshots.Where(new SnapshotFilter { Hosts = [host] }.Matches).ToList();
        // Each path since the snapshot that it was in last: a volume that is put in or out is no reason to read the others again.
        var last = FullBackups.IsDue(
            job.Settings,
            assignment.Due,
            chain.LastOrDefault(snapshot => snapshot.Facts.Type == SnapshotType.Full),
            talk.Log
        )
            ? []
            : paths.ToDictionary(path => path, path => chain.LastOrDefault(snapshot => Holds(snapshot, path)));
        var before = chain.LastOrDefault(last.ContainsValue);
        var resume = await CheckpointStore.ReadAsync(vault, assignment.Checkpoint, working);
        talk.Log(
            $"backing up {string.Join(", ", paths)}{(before is null ? "" : $", since snapshot {before.ShortId}")}{(resume is null ? "" : $", from {resume.SavedBytes} bytes on")}"
        );
        var directories = paths.Select(PathParts.Clean).ToList();
        var sources = paths.Select(path => new BackupSource(path).FollowTrailingSlash()).ToList();
        var others = job.OneFileSystem ? OtherVolumes.Below(directories) : [];
        var readSince = resume?.Began ?? begun;
        await using var trees = machine is not null
            ? null
            : await HeldTrees.TakeAsync(
                [.. sources.Select(source => PathParts.Clean(source.ReadFrom))],
                [.. excludes, .. others],
                SourceOf(job),
                assignment.Job,
                $"{assignment.Run}-{assignment.Attempt}",
                talk.Log,
                time,
                working,
                assignment.MethodsFor(SourceOf(job), talk)
            );
        var held = machine?.Trees ?? trees!;
        // Where the volume goes nobody waits for a backup: the state is gone before its reader is.
        await using var drop = stop.UnsafeRegister(static trees => _ = ((HeldTrees)trees!).DropAsync(), held);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(working, held.Lost);
        if (held.IsHeld && resume is not null)
            talk.Log("resuming from a new volume snapshot; files that changed since are read again");
        var backup = new TreeBackup(vault, vault, new Chunker(vault.Config.ChunkerPolynomial), time);
        var issues = 0L;
        var left = new SourceFilter
        {
            Excludes = new PatternList([
                .. excludes,
                .. others.Select(OtherVolumes.PatternOfContent),
                .. held.IsHeld ? [HeldTrees.OwnFiles] : Array.Empty<string>(),
            ]),
        };
        var places = machine?.Sources
            ?? sources.Zip(held.Sources, (source, place) =>
                source with
                {
                    ReadFrom = place.ReadFrom,
                    Instant = held.WithInstant(place).Instant,
                }
            );
        var guests = new VmBackups(vault, assignment, talk, time);
        await guests.RunAsync(new(host, directories, left, machine is not null), last.Values, reading.Token);
        assignment.RequireReachable(held, left, hasGuests: guests.Files.Count > 0);
        var request = new BackupRequest
        {
            Prepared = guests.Files,
            Sources = [.. places.Select(source => source with { Parent = last.GetValueOrDefault(source.Path)?.Tree })],
            Filter = left,
            Databases = new(time)
            {
                MayOmitMembers = machine is not null,
                PrefersBackupApi = assignment.MinimumConsistency() == SnapshotConsistency.Application,
            },
            Resume = resume,
            Parent = before?.Tree,
            ParentBegan = last.Values.Min(snapshot => snapshot?.Began), // The earliest: where one was out meanwhile, a little more of the others is read than needed, once.
            Zone = TimeZoneInfo.Utc, // The same on every node, or a change of the owner would change every tree.
            CountTotals = true,
            CheckpointBytes = CheckpointBytes,
            OnCheckpoint = async (checkpoint, cancellationToken) =>
                await talk.CheckpointAsync(
                    await CheckpointStore.WriteAsync(vault, checkpoint with { Began = readSince }, cancellationToken),
                    cancellationToken
                ),
            OnIssue = issue =>
            {
                Interlocked.Increment(ref issues);
                talk.Log($"{issue.Path}: {issue.Message}");
            },
        };
        var result = await talk.WhileTellingAsync(backup.Meter.Read, time, () =>
            backup.RunAsync(request, reading.Token)
        );
        foreach (var database in result.Databases.Where(database => database.Problem is null))
            talk.Log(database.Describe());
        var missing = Protected(job, assignment.Job).Paths.Except(paths).ToList();
        var audited = (await SourceAudit.RunAsync(vault, result, chain, job.AllowEmpty, working))
            .Where(finding => machine?.Explains(finding) != true)
            .ToList();
        List<SourceFinding> findings = [.. missing.Select(PathParts.Clean).Select(SourceFinding.Missing), .. audited];
        foreach (var finding in findings)
            talk.Log($"warning: {finding}");
        var marked = SourceAudit.Mark(
            SnapshotOf(host, paths, excludes, before, result, begun, readSince),
            result,
            findings
        );
        if (machine is not null)
            marked = marked with { Facts = machine.Label(marked.Facts) };
        marked = marked with { Facts = guests.Label(marked.Facts, result) };
        var volumes = machine is null
            ? HeldVolumes.OfTrees(assignment.Attached, directories, left)
            : ([], SnapshotRest.Node);
        var snapshot = await assignment
            .RecorderTo(talk, job.Settings.Tags, volumes, held)
            .WriteAsync(vault, opened.Lock, marked, working);
        var isMissed = snapshot.Facts.MissedSources.Count > 0;
        var counts = result.Counts;
        return new WorkerMessage.Result(
            Completed: !isMissed,
            (ReasonOf(snapshot, result) ?? ReasonOf(snapshot, missing, audited))
                + NotesOn(machine?.Description, snapshot),
            isMissed ? ErrorClass.Permanent : null,
            Snapshot: snapshot.Id,
            Figures: ImmutableSortedDictionary<string, long>
                .Empty.Add("files", counts.Files)
                .Add("bytes", counts.ProcessedBytes)
                .Add("bytesRead", counts.ReadBytes)
                .Add("bytesAdded", counts.AddedPackedBytes)
                .Add("issues", issues)
                .Add(RunFigures.Incomplete, snapshot.Facts.IsIncomplete ? 1 : 0)
                .Add("incremental", before is null ? 0 : 1)
                .Add("snapshotUnixSeconds", begun.ToUnixTimeSeconds())
                .Add("milliseconds", (long)(time.GetUtcNow() - begun).TotalMilliseconds)
        );
    }

    private async Task<HeldMachine> HoldMachineAsync(
        BackupJob job,
        WorkerAssignment assignment,
        string vault,
        WorkerTalk talk,
        CancellationToken cancellationToken
    )
    {
        SharedDisk[] shared = [.. assignment.Shared.Select(disk => new SharedDisk(disk.Id, disk.Folder, disk.Device))];
        var options = new MachineOptions(shared, StateOf(assignment), vault, talk.Log)
        {
            Sealer = SealedNodeState.FindSealer(StateOf(assignment)),
            Source = SourceOf(job),
        };
        var machine = await HeldMachine.TakeAsync(
            options,
            new() { Excludes = new(job.Exclude) },
            time,
            cancellationToken
        );
        foreach (var line in MachineTexts.Describe(machine.Description))
            talk.Log(line);
        return machine;
    }

    private static string StateOf(WorkerAssignment assignment) => assignment.StateDirectory ?? NodePaths.DefaultState;

    private static string NotesOn(MachineDescription? machine, Snapshot snapshot) =>
        (snapshot.Facts.LiveVolumes.Count > 0 ? $"; read live: {string.Join(", ", snapshot.Facts.LiveVolumes)}" : "")
        + (machine?.RecoveryKey is { } key ? $"; node keys sealed to recovery key {key}" : "")
        + (machine?.LayoutProblem is { } problem ? $"; no bare-metal recovery: {problem}" : "");

    private static string? ReasonOf(Snapshot snapshot, BackupResult result) =>
        result.Databases.Select(database => database.ToError()).FirstOrDefault(error => error is not null) is { } first
            ? $"{first.Message} {first.Hint} Snapshot {snapshot.ShortId} has the other files and is marked incomplete [{first.Code}]"
            : null;

    private static string ReasonOf(Snapshot snapshot, List<string> missing, List<SourceFinding> findings)
    {
        var name = $"snapshot {snapshot.ShortId}";
        if (missing.Count > 0)
            return $"{Missing(missing)}; the rest is in {name} [backup.path-missing]";
        if (findings.FirstOrDefault(finding => finding.IsMissed) is { } missed)
            return $"{missed}; {name} is incomplete. If a source may be empty, set allow-empty [backup.source-empty]";
        if (snapshot.Facts.IsIncomplete)
            return $"{name}, but some files could not be read: see the job's log";
        return findings.Count > 0 ? $"{name}, but {findings[0]}" : name;
    }

    private Snapshot SnapshotOf(
        string host,
        IReadOnlyList<string> paths,
        IReadOnlyList<string> excludes,
        Snapshot? before,
        BackupResult result,
        DateTimeOffset begun,
        DateTimeOffset readSince
    ) =>
        new()
        {
            Time = begun,
            Tree = result.Tree,
            Parent = before is not null && BlobId.TryParse(before.Id, out var parent) ? parent : null,
            Paths = paths,
            Hostname = host,
            Username = Environment.UserName,
            Excludes = excludes,
            Summary = result.Counts.ToSummary(readSince, time.GetUtcNow()),
            Facts = new SnapshotFacts
            {
                Type = before is null ? SnapshotType.Full : SnapshotType.Incremental,
                DeltaBytes = result.Counts.AddedBytes,
                UsedBytes = result.Counts.ProcessedBytes,
            },
        };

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

    private static bool Holds(Snapshot snapshot, string path) =>
        snapshot.Paths.Any(above => PathParts.IsIn(path, above))
        && !snapshot.Excludes.Contains(OtherVolumes.PatternOf(path), StringComparer.Ordinal)
        && !snapshot.Facts.MissedSources.Contains(PathParts.Clean(path));

    /// <summary>What is backed up, and what of it is not: paths, and volumes that one setting puts in or out.</summary>
    private static (IReadOnlyList<string> Paths, IReadOnlyList<string> Excludes) Protected(BackupJob job, string name)
    {
        if (job.Machine)
            return (["/"], job.Exclude);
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
        return (paths, [.. job.Exclude, .. unwanted.Select(OtherVolumes.PatternOf)]);
    }
}
