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
        var current = stored.FindAll(range => range.Timeline == timeline);
        var first = timeline == backup.Timeline ? 0 : current.Min(range => range.First);
        var earlier = stored
            .Where(range => range.First < first)
            .Select(range => range with { Last = Math.Min(range.Last, first - 1) });
        var from = backup.Stop.LastSegmentNumber(backup.SegmentBytes) + 1;
        return WalRange.Missing(current.Concat(earlier), from, current.Max(range => range.Last)) is [var gap, ..]
            ? Describe(newest, gap.First)
            : null;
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
        return isOnItsWay || WalRange.Missing(SegmentsSince(backup, chain), open - 1, open) is []
            ? null
            : Describe(newest, open - 1);
    }

    private static List<WalRange> SegmentsSince(PostgresBase backup, IEnumerable<DatabaseSnapshot> chain) =>
        WalRange.ArchivedIn(chain).FindAll(range => range.Timeline >= backup.Timeline);

    internal static string Describe(DatabaseSnapshot backup, ulong segment) =>
        $"The WAL of '{backup.Facts.Name}' has a gap after base backup {backup.Snapshot.ShortId}: "
        + $"the segment at {new Lsn(segment * (ulong)PostgresBase.Of(backup).SegmentBytes)} is not in the vault. "
        + "Later commits cannot be restored.";
}
