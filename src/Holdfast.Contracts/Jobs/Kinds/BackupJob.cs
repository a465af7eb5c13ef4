using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: backup</c> backs up directory trees.</summary>
/// <param name="Volumes">Mount points, each <c>in</c> or <c>out</c>.</param>
public sealed record BackupJob(
    JobVault Vault,
    BackupSettings Settings,
    string Host,
    IReadOnlyList<string> Paths,
    IReadOnlyDictionary<string, string> Volumes,
    IReadOnlyList<string> Exclude,
    string? Source,
    bool OneFileSystem,
    bool AllowEmpty,
    bool Machine = false,
    SqlServerSource? SqlServer = null,
    BackupExclusions? Exclusions = null
) : VaultJob(Vault)
{
    /// <summary>The figure of a run whose reason names files that kept changing. Other runs omit it.</summary>
    public const string KeptChangingFigure = "keptChanging";

    public const string MachineKey = "machine";

    public static JobKind<BackupJob> Kind { get; } =
        new(
            "backup",
            [
                .. JobVault.Properties,
                List("paths", "Absolute paths to back up."),
                Text(
                    MachineKey,
                    "Back up the whole machine instead of paths, for bare-metal recovery: on or off (the default). Needs user: root and one possible owner."
                ),
                Map(
                    "volumes",
                    "Volumes to include (in) or exclude (out), by mount point. For unlisted volumes, paths decides."
                ),
                List("exclude", "Patterns to exclude from the backup."),
                .. BackupExclusions.Properties,
                Text(
                    "source",
                    "What a backup job reads: auto (a volume snapshot if supported, otherwise live files; the default), live (live files) or snapshot (require a btrfs or LVM snapshot). With auto, only machine backups, a policy's jobs and jobs with consistency above live use LVM."
                ),
                Text(
                    "allow-empty",
                    "Whether a backup job accepts a path that has become empty, is fully excluded or is only a symlink: on or off (the default)."
                ),
                Text(
                    "one-file-system",
                    "Exclude other file systems mounted below the paths: on or off (the default). Subvolumes of the same btrfs file system are included."
                ),
                Map(
                    SqlServerSource.Key,
                    "Experimental. A database that SQL Server first backs up into the job's only path: database, "
                        + "instance, login-file, full-every and differential-every."
                ),
                SharedKeys.Host,
                .. BackupSettings.Properties,
            ],
            Read
        );

    public override IEnumerable<string> DataPaths() =>
        Paths.Union(Volumes.Keys).Where(path => Volumes.GetValueOrDefault(path) != "out");

    public override string SnapshotHost() => Host;

    private static BackupJob Read(JobOptionsReader reader)
    {
        var (paths, volumes) = (reader.List("paths"), reader.Map("volumes"));
        var isMachine = reader.Switch(MachineKey);
        if (isMachine)
            reader.RefuseAny("does not apply with machine: on. Use exclude.", "paths", "volumes", "one-file-system");
        else
            reader.Require("paths", "a backup job needs paths to back up");
        reader.CheckAbsolute("paths", paths);
        reader.CheckAbsolute("volumes", volumes.Keys);
        foreach (var (volume, setting) in volumes.Where(volume => volume.Value is not ("in" or "out")))
            reader.Refuse($"volumes.{volume}", $"is '{setting}'; it must be in or out.");
        var exclusions = BackupExclusions.Read(reader);
        var excludes = volumes.Count > 0 || reader.List("exclude").Count > 0 || exclusions is not null;
        var mayOmitFiles = excludes || reader.Switch("allow-empty");
        var sqlServer = reader.Map(SqlServerSource.Key) is { Count: > 0 } settings
            ? SqlServerSource.Read(settings, paths, mayOmitFiles, (key, problem) => reader.Refuse(key, problem))
            : null;
        return new(
            JobVault.Read(reader),
            BackupSettings.Read(reader, "full", "incremental"),
            reader.Text("host") ?? reader.Job,
            paths,
            volumes,
            reader.List("exclude"),
            reader.Text("source"),
            reader.Switch("one-file-system"),
            reader.Switch("allow-empty"),
            isMachine,
            sqlServer,
            exclusions
        );
    }
}
