namespace Holdfast.Linux.Databases;

/// <summary>Recognizes data directories, for the file backup's guard and for coverage's inventory.</summary>
public static class DataDirectories
{
    public const string Postgres = "postgresql";
    public const string MariaDb = "mariadb";
    public const string MySql = "mysql";

    /// <summary>The directory in a restore's target in which a temporary server replays the log.</summary>
    public const string Unfinished = "holdfast-unfinished";

    /// <summary>The start of the name of a directory for a verification's or a dump's temporary server.</summary>
    public const string ScratchPrefix = "holdfast-scratch-";

    /// <summary>Gets the files on which a running MariaDB or MySQL holds a lock.</summary>
    public static IReadOnlyList<string> LockedFiles { get; } = ["aria_log_control", "ibdata1", "mysql.ibd"];

    /// <summary>Returns the engine of a data directory; null if it is none, or cannot be read.</summary>
    public static string? EngineOf(string path) =>
        EngineOf(name => Path.Exists(Path.Join(path, name)), file => File.Exists(Path.Join(path, file)));

    /// <param name="has">Whether the directory has an entry of that name.</param>
    /// <param name="isFile">Whether a relative path is a file. Only called for a likely data directory.</param>
    public static string? EngineOf(Func<string, bool> has, Func<string, bool> isFile)
    {
        if ((has("global") || has("base")) && isFile("PG_VERSION") && isFile("global/pg_control"))
            return Postgres;
        if (!has("mysql") || !LockedFiles.Any(has))
            return null;

        // A directory that was migrated from MySQL 5.7 to MariaDB keeps its auto.cnf.
        return has("mysql.ibd") || (has("auto.cnf") && !has("aria_log_control")) ? MySql : MariaDb;
    }
}
