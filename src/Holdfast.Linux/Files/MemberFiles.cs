namespace Holdfast.Linux.Files;

/// <summary>Holdfast's own entries in the data directory of a replicated database's member.</summary>
public static class MemberFiles
{
    /// <summary>The file that says whose directory it is.</summary>
    public const string Marker = "holdfast_member.json";

    /// <summary>The directory in which a new copy is built.</summary>
    public const string Staging = "holdfast_new";

    /// <summary>The directory of WAL that waits for a backup. pg_basebackup and pg_rewind copy it.</summary>
    public const string Spool = "holdfast_spool";
}
