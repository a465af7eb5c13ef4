namespace Holdfast.Protection.Databases.Files;

/// <summary>What a directory is to a database.</summary>
internal enum DatabaseDirectoryKind
{
    PostgresData,

    /// <summary>It looks like a WAL directory, a tablespace or <c>global</c>. It may belong to no server in the backup.</summary>
    PostgresPart,

    MariaDbData,

    MySqlData,
}
