namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>The rules of MariaDB's and MySQL's binary log.</summary>
internal sealed class BinlogRules : ILogRules
{
    public string Directory => BinlogFacts.Directory;

    public static HoldfastException Error(string gap) =>
        new(
            ErrorKind.Conflict,
            "database.log-gap",
            gap,
            "Take a base backup now, with 'holdfast policy run POLICY' or 'holdfast database backup'. "
                + "Keep the binary logs with the data directory until they are backed up."
        );

    public HoldfastException GapError(string gap) => Error(gap);

    // Until the next log backup, the newest base backup may start in a file that the vault does not have yet.
    public string? FindOpenGap(IReadOnlyList<DatabaseSnapshot> chain) =>
        new BinlogChain(chain) is { Bases: [.., var newest], Head: { } head } log
        && chain.All(BinlogFacts.IsKnown)
        && ChainSequence.Of(head.Entry) > ChainSequence.Of(newest)
            ? log.FindOpenGap()
            : null;

    public string DescribePosition(DatabaseSnapshot entry)
    {
        if (entry.IsBase || !BinlogFacts.IsKnown(entry))
            return $"{BinlogFacts.StopOf(entry)}";
        var ranges = BinlogFacts.RangesOf(entry).ToList();
        var gtids = BinlogFacts.GtidsOf(entry).Select(range => $", GTID {range.Source}{range.First} to {range.Last}");
        return ranges is [] ? "the binary log was off" : $"{ranges[0].Start} to {ranges[^1].End}{string.Concat(gtids)}";
    }

    public IReadOnlyList<ClosedLogGap> FindClosedGaps(IReadOnlyList<DatabaseSnapshot> chain)
    {
        var log = new BinlogChain(chain);
        List<ClosedLogGap> gaps = [];
        foreach (var (earlier, later) in log.Bases.Zip(log.Bases.Skip(1)))
        {
            if (ServerIdentity.Differs(earlier, later.Facts.Server))
            {
                gaps.Add(new(later, ServerIdentity.DescribeChange(earlier, later)));
                continue;
            }

            // Log from before the first log backup was never due, and the later base's log may still be on its way.
            if (
                BinlogFacts.StartOf(earlier) is not { } from
                || BinlogFacts.StartOf(later) is not { } to
                || log.LastOf(to.Id) is null
                || ChainSequence.Of(log.Logs[0]) > ChainSequence.Of(later)
                || BinlogChain.Reaches(log.PathFrom(earlier), to with { Offset = 0 })
                || IsBranch(log, earlier, later)
            )
                continue;
            var end = log.PathFrom(earlier).LastOrDefault()?.Range.End ?? from;
            var next = later.Snapshot.ShortId;
            var message =
                $"The binary log of '{later.Facts.Name}' has a gap at {end}, between base backups "
                + $"{earlier.Snapshot.ShortId} and {next}. Times from the gap to the end of {next} cannot be restored.";
            gaps.Add(new(later, message));
        }

        return [.. RecoveryWindow.Concerning(gaps, chain)];
    }

    // A recovered server begins a new log. That is no gap if the former log reaches the point that was recovered.
    private static bool IsBranch(BinlogChain log, DatabaseSnapshot earlier, DatabaseSnapshot later)
    {
        var last = log.PathFrom(earlier).LastOrDefault()?.Entry ?? earlier;
        return later.Snapshot.Facts.Forks.Any(fork =>
            fork.At > earlier.Snapshot.Time && fork.Point <= (last.DataTime ?? last.Snapshot.Time)
        );
    }

    /// <remarks>Log beyond a gap stays too, because an administrator can still read its transactions.</remarks>
    public Func<DatabaseSnapshot, string?> PlanRetention(IReadOnlyList<DatabaseSnapshot> chain)
    {
        var log = new BinlogChain(chain);
        if (!chain.All(BinlogFacts.IsKnown))
            return _ => "binary log in an unknown format";
        if (log.Bases.Count == 0)
            return _ => "binary log of a database without a base backup";
        var oldest = log.Bases.Min(ChainSequence.Of);
        // The last base backup of a replaced server never expires, and must not hold the log of its successor.
        var ofServer = log.Bases.ToLookup(backup => backup.Facts.Server, ChainSequence.Of);
        var files = log.Bases.SelectMany(log.PathFrom).Select(stored => stored.Range.Start.Id).ToHashSet();
        return entry =>
            ChainSequence.Of(entry) > ofServer[entry.Facts.Server].DefaultIfEmpty(oldest).Min()
            || BinlogFacts.RangesOf(entry).Any(range => files.Contains(range.Start.Id))
                ? "binary log needed by a retained base backup"
                : null;
    }

    public List<List<DatabaseSnapshot>> Split(
        IEnumerable<DatabaseSnapshot> entries,
        Func<DatabaseSnapshot, string> groupOf
    )
    {
        List<List<DatabaseSnapshot>> runs = [];
        foreach (var entry in entries)
        {
            if (
                runs is not [.., [.., var previous]]
                || !Continues(previous, entry)
                || groupOf(previous) != groupOf(entry)
            )
                runs.Add([]);
            runs[^1].Add(entry);
        }

        return runs;
    }

    public DatabaseSnapshot Combine(List<DatabaseSnapshot> run)
    {
        var ranges =
            from range in run.SelectMany(BinlogFacts.RangesOf)
            group range by range.Start.Id into file
            let last = file.MaxBy(range => range.To)!
            orderby BinlogPosition.NumberOf(last.Start.File)
            select file.MinBy(range => range.Start.Offset)! with
            {
                To = last.To,
                IsClosed = last.IsClosed,
            };
        var changes = run.SelectMany(log => log.Facts.Details).Where(detail => detail.Key == SourceSettings.ChangeFact);
        return Rewrite(
            run[^1],
            [.. BinlogFacts.Format(ranges, run.SelectMany(BinlogFacts.GtidsOf)), .. changes.Distinct()]
        );
    }

    public string EndOf(DatabaseSnapshot log) => Uri.EscapeDataString(BinlogFacts.RangesOf(log).Last().End.Format());

    public bool IsEnd(string text) => BinlogPosition.TryParse(Uri.UnescapeDataString(text)) is not null;

    public DatabaseSnapshot Truncate(DatabaseSnapshot merged, MergedPart part)
    {
        var end = BinlogPosition.TryParse(Uri.UnescapeDataString(part.End))
            ?? throw DatabaseErrors.Damaged(merged, "its list of merged snapshots is unreadable");
        var ranges = BinlogFacts
            .RangesOf(merged)
            .Where(range => range.Start.IsBefore(end))
            .Select(range => range.Start.Id == end.Id ? range with { To = end.Offset } : range);
        var until = DatabaseSnapshot.FormatDataTime(isBase: false, part.Until);
        return Rewrite(merged, [until, .. BinlogFacts.Format(ranges, BinlogFacts.GtidsOf(merged))]);
    }

    private static DatabaseSnapshot Rewrite(DatabaseSnapshot log, IEnumerable<KeyValuePair<string, string>> details)
    {
        var (snapshot, facts) = log;
        HashSet<string> replaced = [MergedPart.SinceFact, .. details.Select(detail => detail.Key)];
        facts = facts with { Details = [.. facts.Details.Where(detail => !replaced.Contains(detail.Key)), .. details] };
        return new(snapshot with { Facts = snapshot.Facts with { Unknown = facts.Format() } }, facts);
    }

    private static bool Continues(DatabaseSnapshot previous, DatabaseSnapshot next)
    {
        var ranges = BinlogFacts.RangesOf(next).ToList();
        if (
            BinlogFacts.RangesOf(previous).LastOrDefault()?.End is not { } end
            || ranges is not [var first, .. var rest]
        )
            return false;
        // A snapshot with a gap inside starts a run, because the times before that gap must stay recoverable.
        if (rest.Exists(range => range.After is null))
            return false;
        // An interrupted merge leaves its result beside the last part. The next merge must see both in one run.
        return first.Start == end
            || first.After == end
            || (ranges[^1].End == end && (IsMerged(previous) || IsMerged(next)));
    }

    private static bool IsMerged(DatabaseSnapshot entry) => entry.Facts.Detail(MergedPart.SinceFact) is not null;
}
