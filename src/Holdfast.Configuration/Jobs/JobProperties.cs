using Holdfast.Cluster.Jobs;

namespace Holdfast.Configuration.Jobs;

/// <summary>Which properties have a meaning for which kind of job. One that has none is refused: who wrote keep into a backup job would trust that something is kept.</summary>
public static class JobProperties
{
    private static readonly string[] Vault = ["vault", "password-file", "key-cache"];

    /// <summary>What every kind of backup can say of how it is made, a policy's too.</summary>
    public static readonly IReadOnlyList<string> OfBackups =
    [
        "full-every",
        "pre-command",
        "post-command",
        "command-timeout",
    ];

    /// <summary>Gets the properties of all kinds, without those of the account.</summary>
    public static IReadOnlyList<PropertyRule> Rules { get; } =
    [
        new(
            "run",
            PropertyShape.Text,
            Required: true,
            "The job kind: command, backup, image, database, prune, check or verify (also called proof).",
            InPlace: true
        ),
        new(
            "schedule",
            PropertyShape.Text,
            Required: false,
            "A five-field cron expression, 'every 6h' (from each run's scheduled time), 'every 6h from end' (from each run's end), 'continuous', 'continuous 30s' (with a pause between runs) or on-demand. The default is on-demand.",
            InPlace: true
        ),
        new(
            "zone",
            PropertyShape.Text,
            Required: false,
            "The time zone of schedule, days, window and blackout, such as Europe/Berlin. The default is UTC. Alias: timezone.",
            InPlace: true
        ),
        new(
            "missed",
            PropertyShape.Text,
            Required: false,
            "How to handle missed runs: run-once (one catch-up run), skip, or 'run-within 2h' (catch up only within that time). The default is run-once.",
            InPlace: true
        ),
        new(
            "late",
            PropertyShape.Text,
            Required: false,
            "How late a run may start before it counts as missed, from 1s to 30d. The default is 10m.",
            InPlace: true
        ),
        new(
            "retries",
            PropertyShape.Map,
            Required: false,
            "Retry limits for failed runs: transient (0 to 100, default 3), permanent (0 to 100, default 0), back-off (1s to 1h, default 1m; it doubles up to 1h).",
            InPlace: true
        ),
        new(
            "days",
            PropertyShape.Phrases,
            Required: false,
            "The days on which runs are due: mon-fri, 2026-12-24, 2026-12-24..2027-01-02, 12-24 (every year), 'last friday of month', 'first workday of month', 'day 15 of month', 'calendar NAME'. The default is every day.",
            InPlace: true
        ),
        new(
            "not-on",
            PropertyShape.Phrases,
            Required: false,
            "Days to exclude from the schedule, in the same syntax as days. Alias: exclude-days.",
            InPlace: true
        ),
        new(
            "window",
            PropertyShape.Phrases,
            Required: false,
            "When the job may run, such as 22:00-06:00, 'mon-fri 22:00-06:00' or whole days. Outside the window, a running job pauses and due runs wait. The default is always.",
            InPlace: true
        ),
        new(
            "blackout",
            PropertyShape.Phrases,
            Required: false,
            "When the job must not run, in the same syntax as window, such as 'last friday of month 18:00-24:00' or 'calendar holidays'. The default is never.",
            InPlace: true
        ),
        new(
            "jitter",
            PropertyShape.Text,
            Required: false,
            "Maximum start delay, from 1s to 24h, to spread out jobs with the same schedule. The default is no delay.",
            InPlace: true
        ),
        new(
            "caps",
            PropertyShape.Map,
            Required: false,
            "Concurrency groups and the maximum number of concurrent runs in each (1 to 100), such as { vault-a: 2 }. The group 'node' covers jobs on the same node that also list it. Alias: concurrency.",
            InPlace: true
        ),
        new(
            "bandwidth",
            PropertyShape.Text,
            Required: false,
            "Upload limit per second, such as 10MiB. The default is unlimited.",
            InPlace: true
        ),
        new(
            "command",
            PropertyShape.List,
            Required: false,
            "The program of a command job and its arguments.",
            InPlace: true
        ),
        new("vault", PropertyShape.Text, Required: false, "The vault: a directory, rest:URL or s3:URL.", InPlace: true),
        new(
            "password-file",
            PropertyShape.Text,
            Required: false,
            "The vault's password file, at the same absolute path on every node.",
            InPlace: true
        ),
        new(
            "key-cache",
            PropertyShape.Text,
            Required: false,
            "Temporarily cache the key derived from the password in the account's kernel keyring, so that the next run starts sooner: on (the default) or off.",
            InPlace: true
        ),
        new("paths", PropertyShape.List, Required: false, "Absolute paths to back up.", InPlace: true),
        new(
            "volumes",
            PropertyShape.Map,
            Required: false,
            "Volumes to include (in) or exclude (out), by mount point. For unlisted volumes, paths decides.",
            InPlace: true
        ),
        new(
            "path",
            PropertyShape.Text,
            Required: false,
            "Absolute path of the block device or image file that an image job backs up. A mounted device must be an LVM logical volume, so that it can be snapshotted.",
            InPlace: true
        ),
        new(
            "database",
            PropertyShape.Text,
            Required: false,
            "The database's name in the vault. Its backup chain continues under this name on any node.",
            InPlace: true
        ),
        new(
            "engine",
            PropertyShape.Text,
            Required: false,
            "The database engine: postgresql (the default) or mariadb.",
            InPlace: true
        ),
        new(
            "type",
            PropertyShape.Text,
            Required: false,
            "The backup type: full (read everything) or incremental (changes since the last backup; the default). Database jobs also support differential (changes since the last full backup) and log (archived logs in spool).",
            InPlace: true
        ),
        new(
            "full-every",
            PropertyShape.Text,
            Required: false,
            "Run a full backup when the last one is older than this, such as 7d. The default is no limit.",
            InPlace: true
        ),
        new(
            "pre-command",
            PropertyShape.Text,
            Required: false,
            "A shell command to run before a backup, image or database job, as the job's user. If it fails, the run fails and nothing is backed up.",
            InPlace: true
        ),
        new(
            "post-command",
            PropertyShape.Text,
            Required: false,
            "A shell command to run afterwards, even if the run failed. $HOLDFAST_RESULT is ok or failed.",
            InPlace: true
        ),
        new(
            "command-timeout",
            PropertyShape.Text,
            Required: false,
            "Timeout for each of pre-command and post-command, from 1s to 24h. A command that exceeds it is killed and fails. The default is 10m.",
            InPlace: true
        ),
        new(
            "data",
            PropertyShape.Text,
            Required: false,
            "Absolute path of the database server's data directory.",
            InPlace: true
        ),
        new(
            "spool",
            PropertyShape.Text,
            Required: false,
            "Absolute path of the directory that 'holdfast database archive' writes to, for a database job of type log.",
            InPlace: true
        ),
        new(
            "superuser",
            PropertyShape.Text,
            Required: false,
            "The database's superuser to connect as. The default is postgres, or root for MariaDB.",
            InPlace: true
        ),
        new(
            "socket",
            PropertyShape.Text,
            Required: false,
            "MariaDB's socket. The default is /run/mysqld/mysqld.sock; PostgreSQL's is found from its data directory.",
            InPlace: true
        ),
        new(
            "programs",
            PropertyShape.Text,
            Required: false,
            "The directory of the PostgreSQL binaries, for database and verification jobs. The default is the distribution's location for that version.",
            InPlace: true
        ),
        new(
            "source",
            PropertyShape.Text,
            Required: false,
            "What a backup job reads: auto (a volume snapshot if supported, otherwise live files; the default), live (live files) or snapshot (require a volume snapshot).",
            InPlace: true
        ),
        new(
            "allow-empty",
            PropertyShape.Text,
            Required: false,
            "Whether a backup job accepts a path that has become empty, is fully excluded or is only a symlink: on or off (the default).",
            InPlace: true
        ),
        new(
            "one-file-system",
            PropertyShape.Text,
            Required: false,
            "Exclude other file systems mounted below the paths: on or off (the default). Subvolumes of the same btrfs file system are included.",
            InPlace: true
        ),
        new("exclude", PropertyShape.List, Required: false, "Patterns to exclude from the backup.", InPlace: true),
        new("tags", PropertyShape.List, Required: false, "Snapshot tags.", InPlace: true),
        new(
            "host",
            PropertyShape.Text,
            Required: false,
            "The host name recorded in snapshots. Backup jobs default to the job name, so that runs on different nodes form one chain. Prune and verification jobs use it as a filter and default to all hosts.",
            InPlace: true
        ),
        new(
            "keep",
            PropertyShape.Map,
            Required: false,
            "Retention rules of a prune job, per snapshot group: last, hourly, daily, weekly, monthly, yearly (numbers, or unlimited), within and within-hourly to within-yearly (2y5m7d3h), tag. Alias: retention.",
            InPlace: true
        ),
        new(
            "group-by",
            PropertyShape.Text,
            Required: false,
            "How to group snapshots for retention: host, paths, tags, volumes, separated by commas. The default is host,paths.",
            InPlace: true
        ),
        new(
            "delay",
            PropertyShape.Text,
            Required: false,
            "How long snapshots removed by a prune job remain recoverable, such as 7d. The default is immediate deletion.",
            InPlace: true
        ),
        new(
            "max-unused",
            PropertyShape.Text,
            Required: false,
            "How much unused data a prune job leaves: 5% (the default), 200M or unlimited.",
            InPlace: true
        ),
        new(
            "read",
            PropertyShape.Text,
            Required: false,
            "How much data a check job reads per run: 10%, 50G or 1/7. The least recently checked data is read first. By default, only the vault's structure is checked.",
            InPlace: true
        ),
        new(
            "history",
            PropertyShape.Text,
            Required: false,
            "Absolute path of a file on each node where a check job records what it has read. Without it, data is sampled at random.",
            InPlace: true
        ),
        new(
            "scratch",
            PropertyShape.Text,
            Required: false,
            "Absolute path of the directory that a verification job restores to. It needs enough free space for the restore.",
            InPlace: true
        ),
        new(
            "sample",
            PropertyShape.Text,
            Required: false,
            "Size of the random sample that a verification job restores, such as 500M. The default is the whole snapshot.",
            InPlace: true
        ),
        new(
            "remove-after",
            PropertyShape.Text,
            Required: false,
            "Delete an on-demand job this long after its run, from 1s to 366d. Needs the management service; the run history is kept. The default is never.",
            InPlace: true
        ),
        new(
            "policy",
            PropertyShape.Text,
            Required: false,
            "The policy that created the job. Set automatically; do not edit.",
            InPlace: true
        ),
        new(
            "thing",
            PropertyShape.Text,
            Required: false,
            "The policy's protected item that the job belongs to. Set automatically.",
            InPlace: true
        ),
    ];

    /// <summary>
    /// Gets what a job of whatever kind, or every kind of backup, can say of when and how it works, besides <c>schedule</c> itself. A policy says it of its backups in the same words, so what is added here is a policy's too.
    /// </summary>
    public static IReadOnlyList<PropertyRule> OfSchedule { get; } =
    [
        .. Rules.Where(rule =>
            (!IsSomeKinds(rule.Name) || OfBackups.Contains(rule.Name))
            && rule.Name is not ("run" or "schedule" or "remove-after" or "policy" or "thing")
        ),
    ];

    /// <summary>Whether a property has a meaning for a kind. What is no kind's own is every kind's.</summary>
    public static bool IsOf(JobKind kind, string property) => OwnOf(kind).Contains(property) || !IsSomeKinds(property);

    /// <summary>Whether a property is some kind's own, and not every kind's.</summary>
    public static bool IsSomeKinds(string property) =>
        Enum.GetValues<JobKind>().Any(kind => OwnOf(kind).Contains(property));

    /// <summary>The kinds for which a property has one.</summary>
    public static IEnumerable<JobKind> KindsOf(string property) =>
        Enum.GetValues<JobKind>().Where(kind => IsOf(kind, property));

    private static IEnumerable<string> OwnOf(JobKind kind) =>
        kind switch
        {
            JobKind.Command => ["command"],
            JobKind.Backup =>
            [
                .. Vault,
                .. OfBackups,
                "paths",
                "volumes",
                "exclude",
                "tags",
                "host",
                "source",
                "one-file-system",
                "allow-empty",
                "type",
            ],
            JobKind.Image => [.. Vault, .. OfBackups, "path", "tags", "host", "type"],
            JobKind.Database =>
            [
                .. Vault,
                .. OfBackups,
                "database",
                "engine",
                "type",
                "data",
                "spool",
                "superuser",
                "socket",
                "programs",
                "tags",
            ],
            JobKind.Prune => [.. Vault, "keep", "group-by", "delay", "max-unused", "host"],
            JobKind.Check => [.. Vault, "read", "history"],
            _ => [.. Vault, "scratch", "sample", "host", "tags", "programs"],
        };
}
