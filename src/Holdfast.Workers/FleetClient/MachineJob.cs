using Holdfast.Contracts.Client;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Hooks;
using Holdfast.Protection.Images;
using Holdfast.Protection.Sources;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Databases;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.FleetClient;

/// <summary>Translates one job from the fleet server into a backup or a restore.</summary>
internal sealed class MachineJob(
    KeyValueLines job,
    MachineDirectory directory,
    MachineConfig config,
    WorkerEnvironment environment
)
{
    // The exit codes of the machine protocol.
    public const int Failed = 1;
    private const int Incomplete = 3;
    private const int NotAllowed = 77;
    private const int Interrupted = 130;

    // The vault's protocol has one status for all of these causes.
    private const string VaultFull =
        "The fleet server refused the upload: the vault has reached its quota or a limit, or the server's disk has "
        + "reached its free-space reserve. Check 'holdfast fleet show NAME' on a cluster node.";

    private const int DefaultHookSeconds = 600;
    private const int LongestHookSeconds = 24 * 3600;

    // At most this much is read again. Each checkpoint adds an index file to the vault.
    private const long CheckpointBytes = 256 << 20;

    private static readonly TimeSpan LockWait = TimeSpan.FromMinutes(30);
    private static readonly string[] CommandKeys = ["command", "pre-command", "post-command", "sql"];

    private readonly long _started = environment.Time.GetTimestamp();
    private string _snapshotOwner = "";

    public JobReport Report { get; } = new();

    private TimeProvider Time => environment.Time;

    private TimeSpan Elapsed => Time.GetElapsedTime(_started);

    private LocalNode Node => new(environment.Variable("HOLDFAST_STATE"), Report.Warn);

    private CheckpointFile Checkpoint => field ??= new(directory, job["tag"] ?? "", Report.Warn);

    public static TimeSpan HookLimitOf(KeyValueLines job) =>
        TimeSpan.FromSeconds(
            Math.Clamp(job.Number("command-timeout-seconds") ?? DefaultHookSeconds, 1, LongestHookSeconds)
        );

    /// <summary>Returns restic's exit code for the outcome.</summary>
    public async Task<int> RunAsync(CancellationToken token)
    {
        if (Needs().Except(config.Allowed).FirstOrDefault() is { } refused)
        {
            Report.Log(
                $"This machine does not allow {refused}. "
                    + $"To allow them, add the line 'allow {refused}' to {directory[MachineDirectory.Config]}."
            );
            return NotAllowed;
        }

        var journal = new RunJournal(directory, Report.Warn);
        var hooks = new BackupHooks(job["pre-command"], job["post-command"], HookLimitOf(job))
        {
            OnPostCommandPending = isPending => journal.Write(job, _snapshotOwner, isPending),
        };
        var exit = await TryRunAsync(hooks, token);
        journal.Delete();
        if (hooks.PostCommandFailure is not { } failure)
            return exit;

        // An interrupted run would raise no alert.
        Report.Fail(
            failure,
            $"The {(Report.Summary is null ? "" : "snapshot is saved, but the ")}post-command failed: "
        );
        return exit == Incomplete ? Incomplete : Failed;
    }

    private async Task<int> TryRunAsync(BackupHooks hooks, CancellationToken token)
    {
        try
        {
            var bandwidth = job.Number("bandwidth-kib") is > 0 and var kib ? kib * 1024L : (long?)null;
            await using var opened = await directory.OpenVaultAsync(
                config,
                environment,
                Report.Warn,
                LockWait,
                bandwidth,
                token
            );
            var vault = opened.Repository;
            await (
                job["kind"] switch
                {
                    "files" or "machine" or "command" or SqlServerSource.FleetKind => BackUpFilesAsync(
                        vault,
                        hooks,
                        token
                    ),
                    "image" => BackUpImageAsync(vault, hooks, token),
                    "database" => BackUpDatabaseAsync(vault, hooks, token),
                    "restore" => RestoreAsync(opened, token),
                    var kind => throw Invalid($"This version of Holdfast cannot run a job of kind '{kind}'."),
                }
            );
            return 0;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            return Interrupted;
        }
        catch (Exception error)
        {
            Report.Fail(error);
            if (error is HoldfastException { Code: "vault.full" })
                Report.Log(VaultFull);

            // A laptop that sleeps or leaves the network must not use up its retries while it makes progress.
            if (error is HoldfastException { Code: "lock.lost" or "vault.unreachable" } && Checkpoint.HasAdvanced)
                return Interrupted;
            return Report.Summary is null ? Failed : Incomplete;
        }
    }

    private async Task BackUpFilesAsync(VaultRepository vault, BackupHooks hooks, CancellationToken token)
    {
        // Without pipefail, a failed "dump | gzip" would be a completed backup.
        await using var dump =
            job["kind"] == "command"
                ? new CommandOutputStream(["/bin/bash", "-o", "pipefail", "-c", "--", Required("command")], token)
                : null;

        // A restore must not bring back a revoked credential.
        string[] excludes = dump is null ? [.. job.All("exclude"), OtherVolumes.PatternOf(directory.Location)] : [];
        var trees = new BackupRequest
        {
            Sources = [.. job.All("path").Select(path => new BackupSource(path))],
            Filter = new() { Excludes = new(excludes) },
            Resume = dump is null ? Checkpoint.Read() : null,
            CheckpointBytes = CheckpointBytes,
            OnCheckpoint = (checkpoint, _) => Checkpoint.WriteAsync(checkpoint),
            OnIssue = Report.Issue,
            CountTotals = true,
        };
        if (trees.Resume is not null)
            Report.Log("Resuming the interrupted backup from its checkpoint.");

        // No cluster job has such a name, and a machine runs one job at a time for each vault.
        _snapshotOwner = $"@fleet{vault.Config.Id[..8]}";
        var request = new FileBackupRequest
        {
            Trees = Node.WithoutSecrets(trees),
            Host = Required("host"),
            Tags = [.. job.All("tag")],
            Excludes = excludes,
            AllowEmpty = job["allow-empty"] == "yes",
            OwnMountPoints = Node.ListMountPoints(),
            Stream = dump,
            StreamName = dump is null ? "" : Required("name"),
            VolumeSnapshots = new(_snapshotOwner, Required("run"), new(UsesLvm: true), Report.Log),
            Hooks = hooks,
            SqlServer = job["sql"] is null
                ? null
                : new(
                    Required("tag"),
                    Required("path"),
                    Required("instance"),
                    job["login-file"],
                    [.. job.All("sql")],
                    Report.Log
                ),
        };
        if (job["kind"] == "machine")
        {
            var (agent, location) = (AgentSocket.Find(null, environment.Variable), vault.Backend.Location);
            request = request with { Machine = await Node.CreateMachineOptionsAsync(agent, location, Time, token) };
        }

        var backup = new FileBackup(vault, Time);
        var outcome = await Report.WhileAsync(() => backup.RunAsync(request, token), () => backup.Progress);
        Checkpoint.Delete();
        outcome.Describe(Report.Log, Report.Warn);
        Report.Summary = outcome.Result.Counts.ToLine(outcome.Snapshot, Elapsed);
        if (outcome.FindError("set allow-empty in the policy's item") is { } incomplete)
            throw incomplete;
    }

    private async Task BackUpImageAsync(VaultRepository vault, BackupHooks hooks, CancellationToken token)
    {
        var (backup, meter) = (new VolumeSnapshotBackup(vault, Time), new ImageMeter(Required("path"), Time));
        var request = new VolumeSnapshotRequest
        {
            Path = Required("path"),
            Host = Required("host"),
            Tags = [.. job.All("tag")],
            Hooks = hooks,
            Progress = meter,
            OnWarning = Report.Warn,
        };
        _snapshotOwner = VolumeSnapshotBackup.DefaultJobOf(vault);
        Node.WarnOfImage(request.Path);
        var (snapshot, result) = await Report.WhileAsync(() => backup.RunAsync(request, token), meter.Read);
        Report.Summary = result.ToLine(snapshot, Elapsed);
        if (result.FindError() is { } incomplete)
            throw incomplete;
    }

    private async Task BackUpDatabaseAsync(VaultRepository vault, BackupHooks hooks, CancellationToken token)
    {
        var engine = job["engine"] ?? PostgresEngine.EngineName;
        if (!DatabaseEngines.Names.Contains(engine))
            throw Invalid($"This version of Holdfast cannot back up a database of the engine '{engine}'.");
        var backup = new DatabaseBackup(vault, Time);
        var result = await Report.WhileAsync(() => hooks.RunAsync(SaveAsync, _ => true, token), () => backup.Progress);
        foreach (var warning in DatabaseTexts.Warnings(result))
            Report.Warn(warning);
        Report.Summary = result.Counts.ToLine(result.Saved.Snapshot, Elapsed);

        Task<DatabaseBackupResult> SaveAsync()
        {
            var server = DatabaseEngines.Create(
                engine,
                new()
                {
                    Name = Required("name"),
                    DataFolder = Required("path"),
                    Time = Time,
                }
            );
            return backup.RunAsync(server, DatabaseBackupType.Incremental, Report.Issue, token);
        }
    }

    private async Task RestoreAsync(OpenedVault opened, CancellationToken token)
    {
        if (!Path.IsPathRooted(job["target"]))
            throw Invalid("The target must be an absolute path.");
        var (vault, choice) = (await opened.LockedAsync(token), SnapshotChoice.Parse(Required("snapshot")));
        var options = new SnapshotRestoreOptions
        {
            Target = Required("target"),
            Includes = [.. job.All("path").Select(OtherVolumes.PatternOf)],
            CommandPrefix = MachineDirectory.CommandPrefix,
            OwnershipByName = job["ownership-by-name"] is { } byName ? byName == "on" : null,
            ReplacesSource = job["replace-source"] == "on",
            ConfirmOverwrite = (_, _, _) => Task.CompletedTask, // "allow restores" is the confirmation.
        };
        var filter = SnapshotSelection.Any(Time);
        var restore = await SnapshotRestore.FindAsync(vault, choice, filter, options, Report, Time, token);
        var outcome = await restore.RunAsync(token);
        Report.Summary = (object?)outcome.Image ?? outcome.Files;
        if ((outcome.Failure ?? outcome.Lack) is { } incomplete)
            throw incomplete;
    }

    private IEnumerable<string> Needs()
    {
        if (job["kind"] == "restore")
            yield return MachineConfig.Restores;
        if (CommandKeys.Any(key => job[key] is not null))
            yield return MachineConfig.Commands;
    }

    private string Required(string key) => job[key] ?? throw Invalid($"The job has no '{key}'.");

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "fleet.job-invalid", message);
}
