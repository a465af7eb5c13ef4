namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Tells an idle database from a broken archiver when the spool is empty. Needs no connection.</summary>
public static class ArchiveHealth
{
    internal const string DataFolderFact = "data-directory";
    internal const string SpoolFact = "spool";

    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(5);

    /// <exception cref="HoldfastException"><c>database.archive-failing</c>, <c>database.wal-missing</c></exception>
    public static void RequireWorking(
        string name,
        WalSpool spool,
        IEnumerable<DatabaseSnapshot> snapshots,
        DateTimeOffset now
    )
    {
        var chain = snapshots
            .Where(entry => entry.Facts.Name == name && entry.Facts.Engine == PostgresEngine.EngineName)
            .ToList();
        if (FindCause(chain, now - Grace) is { } cause)
            throw Error(
                cause,
                "Check archive_mode, archive_command and the server log. The command must write to this spool."
            );

        var current = chain.FindAll(entry => entry.Facts.Id == chain[^1].Facts.Id);
        var gap = WalGaps.FindInVault(current)
            ?? (DataFolderOf(current) is { } folder ? WalGaps.FindOnServer(current, folder, spool) : null);
        if (gap is not null)
            throw WalGaps.Error(gap);
    }

    /// <exception cref="HoldfastException"><c>database.archive-failing</c></exception>
    internal static void RequireNoneOverdue(string dataFolder, DateTimeOffset now)
    {
        if (FindOverdue(dataFolder, now - Grace) is { } cause)
            throw Error(cause, "Check the server log and the free space in its data directory.");
    }

    /// <summary>The status files of the WAL that the server has yet to archive.</summary>
    internal static IEnumerable<FileInfo> WaitingIn(string dataFolder)
    {
        var status = new DirectoryInfo(Path.Combine(dataFolder, "pg_wal", "archive_status"));
        return status.Exists ? status.EnumerateFiles("*.ready") : [];
    }

    /// <summary>Whether the current database's snapshots reach a segment. Gaps before it are found elsewhere.</summary>
    internal static bool IsStored(WalSegment segment, List<DatabaseSnapshot> chain) =>
        chain.Exists(entry =>
            entry.Facts.Id == chain[^1].Facts.Id
            && (entry.IsBase ? [WalRange.Of(PostgresBase.Of(entry).OwnSegments.Last())] : WalRange.In(entry)).Exists(
                range =>
                    range.Last >= segment.Number && (range.Timeline >= segment.Timeline || range.Last == segment.Number)
            )
        );

    internal static string Failing(string cause) =>
        $"WAL archiving is failing: {cause}. New commits cannot be restored until it is fixed.";

    private static HoldfastException Error(string cause, string hint) =>
        new(ErrorKind.Conflict, "database.archive-failing", Failing(cause), hint);

    private static string? FindCause(List<DatabaseSnapshot> chain, DateTimeOffset overdue)
    {
        // Every base backup ends a segment, so that segment or a later one must arrive.
        if (chain.LastOrDefault(entry => entry.IsBase && PostgresBase.Of(entry).StopTime < overdue) is { } backup)
        {
            var last = PostgresBase.Of(backup).OwnSegments.Last();
            var arrived = chain
                .Where(entry => !entry.IsBase)
                .Any(entry =>
                    WalRange
                        .In(entry)
                        .Exists(range => range.Contains(last) || entry.Snapshot.Time > backup.Snapshot.Time)
                );
            if (!arrived)
                return $"no WAL has reached the spool since base backup {backup.Snapshot.ShortId}";
        }

        if (DataFolderOf(chain) is not { } folder)
            return null;
        if (CopyMarker.SourceOf(folder) is not null)
            return $"'{folder}' was restored without --replace-source";
        return FindOverdue(folder, overdue);
    }

    private static string? FindOverdue(string folder, DateTimeOffset overdue)
    {
        var waiting = WaitingIn(folder).FirstOrDefault(file => file.Exists && file.LastWriteTimeUtc < overdue);
        return waiting is null
            ? null
            : $"{Path.GetFileNameWithoutExtension(waiting.Name)} has waited for over {Grace.TotalMinutes:0} minutes";
    }

    // The server runs where the last base backup found it, or where a later restore put its replacement.
    internal static string? DataFolderOf(List<DatabaseSnapshot> chain) =>
        chain.Select(entry => entry.Facts.Detail(DataFolderFact)).LastOrDefault(path => path is not null);
}
