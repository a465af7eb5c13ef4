using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files.Sqlite;

/// <summary>The databases that the walk has met in a directory that may have sidecars.</summary>
/// <remarks>The walk goes in the order of the names, so it meets each database before its sidecars.</remarks>
internal sealed class SqliteDirectory
{
    private readonly HashSet<string> _databases = new(StringComparer.Ordinal);

    /// <summary>Returns null for the usual directory, in which no name is that of a sidecar.</summary>
    public static SqliteDirectory? Of(List<string> names) =>
        names.Exists(static name => SqliteFiles.DatabaseOf(name) is not null) ? new() : null;

    /// <summary>What to compare with the parent snapshot. A commit in WAL mode does not touch the main file.</summary>
    /// <param name="savedSize">The size in the parent snapshot. The size with a WAL takes a read to know.</param>
    /// <returns>Null if the database must be read in any case.</returns>
    public static FileStat? VersionOf(LinuxPath path, ulong savedSize)
    {
        using var journal = SqliteFiles.TryOpen(path.Text + SqliteFiles.Journal);
        if (journal is not null && SqliteFiles.IsActiveSidecar(journal))
            return null;

        // The WAL first: a checkpoint in between then shows in the main file.
        using var wal = SqliteFiles.TryOpen(path.Text + SqliteFiles.Wal);
        return wal is not null && FileStat.Of(wal) is { Size: > 0 } log
            ? FileStat.Of(path).MergedWith(log, savedSize)
            : FileStat.Of(path);
    }

    /// <summary>Notes a file if it is a database.</summary>
    public bool TryAdd(LinuxPath path, string name, in FileStat stat)
    {
        using var file = SqliteFiles.IsWholePages(stat.Size) ? SqliteFiles.TryOpen(path.Text) : null;
        return file is not null && SqliteFiles.IsDatabase(file) && _databases.Add(name);
    }

    /// <summary>Whether an entry is saved as a part of its database, and not by itself.</summary>
    public bool Absorbs(LinuxPath path, string name) =>
        SqliteFiles.DatabaseOf(name) is { } database && _databases.Contains(database) && SqliteFiles.IsSidecar(path);
}
