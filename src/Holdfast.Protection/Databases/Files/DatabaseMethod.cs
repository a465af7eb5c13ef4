namespace Holdfast.Protection.Databases.Files;

/// <summary>What a file backup did with a database.</summary>
public enum DatabaseMethod
{
    /// <summary>It was read between <c>pg_backup_start</c> and <c>pg_backup_stop</c>.</summary>
    BackupApi,

    /// <summary>All its files were read from volume snapshots of one instant.</summary>
    VolumeSnapshot,

    /// <summary>No server ran on it, and no file changed.</summary>
    Stopped,

    /// <summary>It was saved as one file that holds the state after a commit.</summary>
    CommittedState,

    /// <summary>It was saved as a set of files that belong together, as a crash would leave them.</summary>
    FileSet,

    /// <summary>It is a member of a replicated role and was left out. The backup succeeds.</summary>
    Omitted,

    /// <summary>The snapshot has no usable copy of it. The backup fails.</summary>
    Failed,
}
