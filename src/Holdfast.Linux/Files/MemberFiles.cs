namespace Holdfast.Linux.Files;

/// <summary>Holdfast's own entries in the data directory of a replicated database's member.</summary>
public static class MemberFiles
{
    /// <summary>The file that says whose directory it is.</summary>
    public const string Marker = "holdfast_member.json";

    /// <summary>The directory in which a new copy is built.</summary>
    public const string Staging = "holdfast_new";

    /// <summary>The file that proves that the disk completes writes, also in <c>pg_wal</c>. Backups skip its prefix.</summary>
    public const string DiskProbe = "pgsql_tmp.holdfast";

    /// <summary>The system identifiers that major upgrades and rollbacks replaced by this database's, one a line.</summary>
    public const string Predecessors = "holdfast_replaces";

    /// <summary>The directory of WAL that waits for a backup. pg_basebackup and pg_rewind copy it.</summary>
    public const string Spool = "holdfast_spool";
}
