using System.Globalization;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The rules of PostgreSQL's log.</summary>
internal sealed class WalRules : ILogRules
{
    private const string UnknownPosition = "timeline record or WAL at an unknown position";

    public string Directory => "wal";

    public string DescribePosition(DatabaseSnapshot entry)
    {
        var facts = entry.Facts;
        if (TimelineReservation.Of(entry) is { } reserved)
            return $"timeline {reserved.Timeline} {(reserved.IsWithdrawn ? "given up" : "reserved")} by a restore";
        if (entry.IsBase)
            return $"{facts.Detail("start")} to {facts.Detail("stop")}, timeline {facts.Detail("timeline")}";
        var ranges = facts
            .AllDetails("wal")
            .Select(range => range.Split('-') is [var first, var last] && first == last ? first : range);
        return string.Join(", ", ranges.Concat(HistoryFilesOf(entry)));
    }

    public IReadOnlyList<ClosedLogGap> FindClosedGaps(IReadOnlyList<DatabaseSnapshot> chain) =>
        ClosedWalGap.FindAll(chain);

    // A damaged record cannot be restored, so it counts as missing.
    public string? FindOpenGap(IReadOnlyList<DatabaseSnapshot> chain) =>
        WalGaps.FindInVault([.. chain.Where(entry => WalRange.TryIn(entry) is not null)]);

    public HoldfastException GapError(string gap) => WalGaps.Error(gap);

    /// <remarks>
    /// It compares positions and never times, because the clocks of two owners may differ. A timeline branches off at a
    /// position of its parent, so the oldest start counts for all of them.
    /// </remarks>
    public Func<DatabaseSnapshot, string?> PlanRetention(IReadOnlyList<DatabaseSnapshot> chain)
    {
        Lsn? oldest = null;
        foreach (var entry in chain.Where(entry => entry.IsBase))
        {
            if (Lsn.TryParse(entry.Facts.Detail("start")) is not { } start)
                return _ => UnknownPosition;
            if (oldest is null || start < oldest)
                oldest = start;
        }

        return log => oldest is { } from ? WhyNeeded(log, from) : "WAL of a database without a base backup";
    }

    // After a failover or a recovery, a later timeline may have branched off before the backup's end.
    public bool Bypasses(DatabaseSnapshot log, DatabaseSnapshot backup) =>
        log.Snapshot.Time > backup.Snapshot.Time
        && uint.TryParse(backup.Facts.Detail("timeline"), CultureInfo.InvariantCulture, out var timeline)
        && Lsn.TryParse(backup.Facts.Detail("stop")) is { } stop
        && PostgresLog.TrySegmentBytes(log.Facts, out var length)
        && log.Facts.AllDetails("wal")
            .Any(range =>
                WalSegment.TryParse(range.Split('-')[0], length) is { } first
                && first.Timeline > timeline
                && new Lsn(first.Number * (ulong)length) < stop
            );

    // A member may have rebuilt an ancestor's history file, without the original reasons.
    public bool AreEquivalent(string name, byte[] first, byte[] second)
    {
        return WalFiles.HistoryOf(name) is { } timeline
            ? SwitchesOf(first).SequenceEqual(SwitchesOf(second))
            : first.AsSpan().SequenceEqual(second);

        IEnumerable<(uint, Lsn)> SwitchesOf(byte[] text) =>
            TimelineHistory.Parse(timeline, ByteText.Decode(text)).Switches;
    }

    public List<List<DatabaseSnapshot>> Split(
        IEnumerable<DatabaseSnapshot> entries,
        Func<DatabaseSnapshot, string> groupOf
    ) => WalRuns.Split(entries, groupOf);

    public DatabaseSnapshot Combine(List<DatabaseSnapshot> run) => WalRuns.Combine(run);

    public string EndOf(DatabaseSnapshot log)
    {
        var wal = PostgresLog.Of(log);
        return wal.Segments[^1].Name(wal.SegmentBytes);
    }

    public bool IsEnd(string text) => WalSegment.IsName(text);

    public DatabaseSnapshot Truncate(DatabaseSnapshot merged, MergedPart part)
    {
        var log = PostgresLog.Of(merged);
        log = log with
        {
            Segments = [.. log.Segments.Where(segment => part.Reaches(segment.Name(log.SegmentBytes)))],
            Others = [.. log.Others.Where(part.Reaches)],
            Until = part.Until,
        };
        var others = merged.Facts.Details.Where(fact =>
            fact.Key is not ("segment-bytes" or "wal" or "file" or "until")
        );
        return merged with { Facts = merged.Facts with { Details = [.. log.Format(), .. others] }, EndsWith = part };
    }

    private static string? WhyNeeded(DatabaseSnapshot log, Lsn from)
    {
        if (!PostgresLog.TrySegmentBytes(log.Facts, out var length))
            return UnknownPosition;
        var ends = log
            .Facts.AllDetails("wal")
            .Select(range => WalSegment.TryParse(range.Split('-', 2)[^1], length))
            .ToList();
        if (ends.Count == 0 || ends.Contains(null) || HistoryFilesOf(log).Any())
            return UnknownPosition;
        return ends.Any(last => new Lsn((last!.Value.Number + 1) * (ulong)length) > from)
            ? "WAL needed by a retained base backup"
            : null;
    }

    private static IEnumerable<string> HistoryFilesOf(DatabaseSnapshot log) =>
        log.Facts.AllDetails("file").Where(file => file.EndsWith(".history", StringComparison.Ordinal));
}
