using Holdfast.Configuration;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary>Keys that several kinds have. A key has the same shape and help in all of them.</summary>
internal static class SharedKeys
{
    public static readonly PropertyRule Tags = List("tags", "Snapshot tags.");
    public static readonly PropertyRule Host = Text(
        "host",
        "The host name recorded in snapshots. Backup jobs default to the job name, so that runs on different nodes form one chain. Prune and verification jobs use it as a filter and default to all hosts."
    );
    public static readonly PropertyRule Type = Text(
        "type",
        "The backup type: full (read everything) or incremental (changes since the last backup; the default). Database jobs also support differential (changes since the last full backup) and log (archived logs in spool)."
    );
    public static readonly PropertyRule Consistency = Text(
        BackupSettings.ConsistencyKey,
        "The minimum consistency of a backup, image or database job: live (the default), crash or application. A run that cannot reach it fails and saves no snapshot."
    );
    public static readonly PropertyRule Database = Text(
        "database",
        "The database's name in the vault. Its backup chain continues under this name on any node."
    );
    public static readonly PropertyRule Programs = Text(
        "programs",
        "The directory of the database server's programs. The default is the distribution's location."
    );
    public static readonly PropertyRule Target = Text(
        "target",
        "Absolute path to restore to: a directory, the file or device for an image, or a new file for a dump or an export. A database needs a new or empty directory."
    );
    public static readonly PropertyRule Snapshot = Text(
        "snapshot",
        "The snapshot to restore or export: an ID or latest. A restore also accepts :DIR after it. "
            + "Restored files are read back and compared. "
            + "A verification job takes only an ID, and tests the newest snapshot without one."
    );
    public static readonly PropertyRule Overwrite = Text(
        "overwrite",
        "Overwrite existing files that differ: on or off (the default). It applies only to the first attempt of a run that writes to the target."
    );
    public static readonly PropertyRule Snapshots = List(
        "snapshots",
        "IDs of the snapshots to copy or repair. The default is all."
    );

    public static PropertyRule AcceptStatements { get; } =
        Text(
            DatabaseJob.AcceptStatementsKey,
            "Replay MariaDB's or MySQL's log although statements changed rows, whose result can differ: "
                + "on or off (the default)."
        );
}
