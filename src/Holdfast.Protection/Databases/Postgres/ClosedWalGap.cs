namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Finds WAL that the vault lacks between two base backups.</summary>
public static class ClosedWalGap
{
    /// <summary>Finds the gaps of every PostgreSQL database among the snapshots, which must be oldest first.</summary>
    public static IReadOnlyList<ClosedLogGap> FindAll(IEnumerable<DatabaseSnapshot> snapshots) =>
        [
            .. snapshots
                .Where(entry => entry.Facts.Engine == PostgresEngine.EngineName)
                .Where(HasPosition)
                .GroupBy(entry => (entry.Facts.Name, entry.Facts.Id))
                .SelectMany(chain => RecoveryWindow.Concerning(FindInChain([.. chain]), chain)),
        ];

    // A damaged record cannot be restored, so it counts as missing. It must not fail a listing or a new backup.
    private static bool HasPosition(DatabaseSnapshot entry) => WalRange.TryIn(entry) is not null;

    private static IEnumerable<ClosedLogGap> FindInChain(List<DatabaseSnapshot> chain)
    {
        var archived = WalRange.Join(WalRange.ArchivedIn(chain));
        if (archived.Count == 0)
            yield break;

        var (oldest, newest) = (archived.Min(range => range.First), archived.Max(range => range.Last));
        var bases = chain.FindAll(entry => entry.IsBase);
        var beforeFirstWal = chain.TakeWhile(entry => entry.IsBase).ToList();
        foreach (var (earlier, later) in bases.Zip(bases.Skip(1)))
        {
            var (from, to) = (PostgresBase.Of(earlier), PostgresBase.Of(later));
            var first = from.Stop.LastSegmentNumber(from.SegmentBytes) + 1;

            // WAL from before archiving began was never due. WAL after the newest stored segment may still be spooled.
            if (earlier.Facts.Detail(ArchiveHealth.SpoolFact) is null && beforeFirstWal.Contains(later))
                first = Math.Max(first, oldest);
            var end = Math.Min(to.Start.SegmentNumber(from.SegmentBytes), newest);
            var between = archived.Where(range => range.Timeline >= from.Timeline && range.Timeline <= to.Timeline);
            if (WalRange.Missing(between, first, end) is [var gap, ..])
                yield return new(later, Describe(earlier, later, new(gap.First * (ulong)from.SegmentBytes)));
        }
    }

    private static string Describe(DatabaseSnapshot earlier, DatabaseSnapshot later, Lsn position) =>
        $"The WAL of '{earlier.Facts.Name}' has a gap at {position}, between base backups {earlier.Snapshot.ShortId} "
        + $"and {later.Snapshot.ShortId}. Times from the gap to the end of {later.Snapshot.ShortId} cannot be restored.";
}
