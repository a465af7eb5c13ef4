namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// Finds WAL after the newest base backup that the server has archived and the vault lacks. Recovery cannot pass such a
/// gap, so later WAL protects nothing until the next base backup.
/// </summary>
public static class WalGaps
{
    /// <summary>The error for a gap that this class has described.</summary>
    public static HoldfastException Error(string gap) =>
        new(
            ErrorKind.Conflict,
            "database.wal-missing",
            gap,
            "Check archive_mode and archive_command, then take a base backup."
        );

    /// <summary>Describes the first gap between the newest base and the WAL that was stored last, or null.</summary>
    /// <param name="chain">The snapshots of one database, oldest first.</param>
    internal static string? FindInVault(IReadOnlyList<DatabaseSnapshot> chain)
    {
        if (chain.LastOrDefault(entry => entry.IsBase) is not { } newest)
            return null;
        var backup = PostgresBase.Of(newest);
        var stored = SegmentsSince(backup, chain);
        if (stored.Count == 0)
            return null;

        // Only the segments before the current timeline's first one may come from other timelines.
        var timeline = stored[^1].Timeline;
        var current = stored.Where(segment => segment.Timeline == timeline).Select(segment => segment.Number).ToList();
        var (first, last) = (timeline == backup.Timeline ? 0 : current.Min(), current.Max());
        HashSet<ulong> present = [.. current, .. stored.Select(segment => segment.Number).Where(each => each < first)];
        for (var number = backup.Stop.LastSegmentNumber(backup.SegmentBytes) + 1; number < last; number++)
        {
            if (!present.Contains(number))
                return Describe(newest, number);
        }

        return null;
    }

    /// <summary>
    /// Describes a segment that the server has finished and that arrived nowhere, or null. This finds an
    /// archive_command that succeeds without writing to the spool. Call it only when no segment waits to be archived.
    /// </summary>
    internal static string? FindOnServer(IReadOnlyList<DatabaseSnapshot> chain, string dataFolder, WalSpool spool)
    {
        if (
            chain.LastOrDefault(entry => entry.IsBase) is not { } newest
            || ControlHeader.TryRead(dataFolder) is not { } control // A WAL backup needs no server.
            || control.SystemId != newest.Facts.Id
        )
            return null;

        var backup = PostgresBase.Of(newest);
        var open = control.Checkpoint.SegmentNumber(backup.SegmentBytes);
        if (open <= backup.Stop.LastSegmentNumber(backup.SegmentBytes) + 1)
            return null;

        // In this order: the archiver writes to the spool before it removes the .ready file.
        var isOnItsWay = ArchiveHealth.WaitingIn(dataFolder).Any() || spool.List().Count > 0;
        return isOnItsWay || SegmentsSince(backup, chain).Exists(segment => segment.Number == open - 1)
            ? null
            : Describe(newest, open - 1);
    }

    private static List<WalSegment> SegmentsSince(PostgresBase backup, IEnumerable<DatabaseSnapshot> chain) =>
        [
            .. chain
                .Where(entry => !entry.IsBase)
                .SelectMany(PostgresLog.SegmentsOf)
                .Where(segment => segment.Timeline >= backup.Timeline),
        ];

    internal static string Describe(DatabaseSnapshot backup, ulong segment) =>
        $"The WAL of '{backup.Facts.Name}' has a gap after base backup {backup.Snapshot.ShortId}: "
        + $"the segment at {new Lsn(segment * (ulong)PostgresBase.Of(backup).SegmentBytes)} is not in the vault. "
        + "Later commits cannot be restored.";
}
