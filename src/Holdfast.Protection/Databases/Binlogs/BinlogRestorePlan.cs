namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>The base backup of a restore, and the log that follows it up to at least the target. Pure.</summary>
internal sealed record BinlogRestorePlan(DatabaseSnapshot Base, List<StoredRange> Path)
{
    /// <param name="bases">The base backups to choose from, oldest first; at least one.</param>
    /// <exception cref="HoldfastException"><c>database.log-gap</c></exception>
    public static BinlogRestorePlan ToLatest(BinlogChain chain, List<DatabaseSnapshot> bases)
    {
        var plan = new BinlogRestorePlan(bases[^1], [.. chain.PathFrom(bases[^1])]);
        return plan.EndsAtGap(chain) ? throw plan.Gap() : plan;
    }

    /// <exception cref="HoldfastException"><c>database.target-too-*</c>, <c>database.log-gap</c>.</exception>
    public static BinlogRestorePlan ToTime(BinlogChain chain, List<DatabaseSnapshot> bases, DateTimeOffset time)
    {
        var backup = bases.FindLast(entry => BinlogFacts.TimeOf(entry) <= time) ?? throw TooEarly(bases[0]);
        var plan = new BinlogRestorePlan(backup, [.. chain.PathFrom(backup)]);
        if (plan.Path.Find(stored => BinlogFacts.TimeOf(stored.Entry) >= time)?.Entry is { } last)
        {
            // A gap can also be between two files of one snapshot. Then its time says nothing about the first.
            var end = BinlogFacts.RangesOf(last).Last().End;
            return BinlogChain.Reaches(plan.Path, end) ? plan.Until(end) : throw plan.Gap();
        }

        throw plan.EndsAtGap(chain)
            ? plan.Gap()
            : new HoldfastException(
                ErrorKind.Conflict,
                "database.target-too-late",
                $"The binary log in the vault ends at {Format(BinlogFacts.TimeOf(plan.LastComplete()))}, "
                    + $"before {Format(time)}.",
                "Back up the log. If that finds nothing new, there was no later commit: omit the target."
            );
    }

    /// <param name="ends">The end of each stored transaction that has the GTID.</param>
    /// <exception cref="HoldfastException"><c>database.gtid-*</c></exception>
    public static BinlogRestorePlan ToGtid(
        BinlogChain chain,
        List<DatabaseSnapshot> bases,
        Gtid gtid,
        IEnumerable<BinlogPosition> ends
    )
    {
        var plans = (
            from end in ends
            let backup = bases.FindLast(entry =>
                BinlogFacts.StopOf(entry) is { } stop
                && !end.IsBefore(stop)
                && BinlogChain.Reaches(chain.PathFrom(entry), end)
            )
            where backup is not null
            select new BinlogRestorePlan(backup, [.. chain.PathFrom(backup)]).Until(end) with
            {
                Stop = end,
            }
        ).ToList();
        var choices = string.Join(" and ", plans.Select(plan => plan.Base.Snapshot.ShortId));
        return plans switch
        {
            [var only] => only,
            [] => throw new HoldfastException(
                ErrorKind.NotFound,
                "database.gtid-not-found",
                $"No base backup of '{bases[0].Facts.Name}' leads to a transaction with the GTID {gtid}.",
                "List the stored GTIDs and any gaps: holdfast database list"
            ),
            _ => throw new HoldfastException(
                ErrorKind.Conflict,
                "database.gtid-ambiguous",
                $"The GTID {gtid} was used more than once, after the base backups {choices}.",
                "Choose one with --base, or use --target-time."
            ),
        };
    }

    /// <summary>Gets where the replay ends, if that is known before the log is read.</summary>
    public BinlogPosition? Stop { get; init; }

    /// <summary>Whether a transaction is at or before the target; null if its time does not tell.</summary>
    public bool? Wants(StoredRange stored, BinlogTransaction transaction, DateTimeOffset? time)
    {
        if (Stop is { } stop)
            return stop.Id != stored.Range.Start.Id || transaction.End <= stop.Offset;
        if (time is not { } limit || !transaction.MayFollow(limit))
            return true;

        // A time after the snapshot's own comes from SET TIMESTAMP, and must not end the replay early.
        var saved = stored.Entry.Snapshot.Time;
        return transaction.Time <= saved ? false
            : saved <= limit ? true
            : null;
    }

    /// <param name="last">The last transaction that was applied, or null.</param>
    public ReplayEnd EndAt(StagedTransaction? last)
    {
        // As in Wants, no commit is later than the snapshot that holds it.
        var saved = Path.Find(stored =>
            stored.Range.Start.File == last?.File && stored.Range.To >= last.Logged.End
        )?.Entry.Snapshot.Time;
        var until = Path.Select(stored => stored.Entry).Append(Base).Max(BinlogFacts.TimeOf);
        return new(saved < last?.Logged.Time ? saved : last?.Logged.Time, until);
    }

    public static string Format(DateTimeOffset time) =>
        FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");

    private static HoldfastException TooEarly(DatabaseSnapshot oldest) =>
        new(
            ErrorKind.Conflict,
            "database.target-too-early",
            $"The recovery target is before the end of base backup {oldest.Snapshot.ShortId} "
                + $"({Format(BinlogFacts.TimeOf(oldest))}).",
            "Choose a later target or an earlier base backup."
        );

    private BinlogRestorePlan Until(BinlogPosition end) =>
        this with
        {
            Path = Path[..(Path.FindIndex(stored => BinlogChain.Reaches([stored], end)) + 1)],
        };

    private bool EndsAtGap(BinlogChain chain) =>
        chain.Ranges.FindLast(stored => !ServerIdentity.Differs(stored.Entry, Base.Facts.Server)) is { } head
        && !BinlogChain.Reaches(Path, head.Range.End)
        && ChainSequence.Of(head.Entry) > ChainSequence.Of(Base)
        // A log backup that began before the base backup may have ended after it.
        && (Path.Count > 0 || BinlogFacts.TimeOf(head.Entry) > Base.Snapshot.Time);

    private DatabaseSnapshot LastComplete() =>
        Path.FindLast(stored => stored.Range == BinlogFacts.RangesOf(stored.Entry).Last())?.Entry is { } log
        && ChainSequence.Of(log) > ChainSequence.Of(Base)
            ? log
            : Base;

    private HoldfastException Gap()
    {
        var last = LastComplete();
        return new(
            ErrorKind.Conflict,
            "database.log-gap",
            $"The binary log of '{Base.Facts.Name}' has a gap after {Format(BinlogFacts.TimeOf(last))}.",
            $"Restore the state before it with --until-snapshot {last.Snapshot.ShortId}, or choose another target."
        );
    }
}
