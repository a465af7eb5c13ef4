namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Tells an idle database from a broken archiver when the spool is empty. Needs no connection.</summary>
public static class ArchiveHealth
{
    internal const string DataFolderFact = "data-directory";
    internal const string SpoolFact = "spool";

    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(5);

    /// <exception cref="HoldfastException"><c>database.archive-failing</c></exception>
    public static void RequireWorking(string name, IEnumerable<DatabaseSnapshot> snapshots, DateTimeOffset now)
    {
        var chain = snapshots
            .Where(entry => entry.Facts.Name == name && entry.Facts.Engine == PostgresEngine.EngineName)
            .ToList();
        if (FindCause(chain, now - Grace) is { } cause)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.archive-failing",
                Failing(cause),
                "Check archive_mode, archive_command and the server log. The command must write to this spool."
            );
        }
    }

    internal static string Failing(string cause) =>
        $"WAL archiving is failing: {cause}. New commits cannot be restored until it is fixed.";

    private static string? FindCause(List<DatabaseSnapshot> chain, DateTimeOffset overdue)
    {
        // Every base backup ends a segment, so that segment or a later one must arrive.
        if (chain.LastOrDefault(entry => entry.IsBase && PostgresBase.Of(entry).StopTime < overdue) is { } backup)
        {
            var last = PostgresBase.Of(backup).OwnSegments.Last();
            var arrived = chain
                .Where(entry => !entry.IsBase)
                .Any(entry =>
                    PostgresLog
                        .SegmentsOf(entry)
                        .Any(segment => segment == last || entry.Snapshot.Time > backup.Snapshot.Time)
                );
            if (!arrived)
                return $"no WAL has reached the spool since base backup {backup.Snapshot.ShortId}";
        }

        // The server runs where the last base backup found it, or where a later restore put its replacement.
        if (
            chain.Select(entry => entry.Facts.Detail(DataFolderFact)).LastOrDefault(path => path is not null)
            is not { } folder
        )
            return null;
        if (CopyMarker.SourceOf(folder) is not null)
            return $"'{folder}' was restored without --replace-source";

        var status = new DirectoryInfo(Path.Combine(folder, "pg_wal", "archive_status"));
        var waiting = status.Exists
            ? status.EnumerateFiles("*.ready").FirstOrDefault(file => file.Exists && file.LastWriteTimeUtc < overdue)
            : null;
        return waiting is null
            ? null
            : $"{Path.GetFileNameWithoutExtension(waiting.Name)} has waited for over {Grace.TotalMinutes:0} minutes";
    }
}
