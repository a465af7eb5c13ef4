namespace Holdfast.Protection.Databases.Files;

/// <summary>How a file backup treats the databases that it finds.</summary>
public sealed record DatabaseGuardOptions(TimeProvider Time)
{
    /// <summary>Gets whether a member of a replicated role that cannot be backed up is left out with a warning.</summary>
    /// <value>The default is false: it fails the backup like any other server.</value>
    public bool MayOmitMembers { get; init; }

    /// <summary>Gets whether a running PostgreSQL is read through its backup API even if a volume snapshot holds it.</summary>
    public bool PrefersBackupApi { get; init; }

    /// <summary>Gets where a SQLite database is copied, so that its lock is not held during the upload.</summary>
    public string ScratchDirectory { get; init; } =
        Environment.GetEnvironmentVariable("TMPDIR") is { Length: > 0 } directory ? directory : "/var/tmp";

    /// <summary>Gets how long each attempt waits for a SQLite database's read lock.</summary>
    public TimeSpan LockTimeout { get; init; } = TimeSpan.FromSeconds(5);
}
