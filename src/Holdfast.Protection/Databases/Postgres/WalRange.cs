namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Consecutive segments of one timeline. Checks on ranges cost the same however long the WAL is.</summary>
internal readonly record struct WalRange(uint Timeline, ulong First, ulong Last)
{
    /// <summary>The WAL that a snapshot has according to its facts.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c></exception>
    public static List<WalRange> In(DatabaseSnapshot entry)
    {
        if (!PostgresLog.TrySegmentBytes(entry.Facts, out var bytes))
            throw DatabaseErrors.Damaged(entry, "its snapshot records no WAL segment size");
        if (!entry.IsBase)
            return [.. entry.Facts.AllDetails("wal").Select(Parse)];
        var backup = PostgresBase.Of(entry);
        return [new(backup.Timeline, backup.Start.SegmentNumber(bytes), backup.Stop.LastSegmentNumber(bytes))];

        WalRange Parse(string text) =>
            text.Split('-') is [var from, var to]
            && WalSegment.TryParse(from, bytes) is { } first
            && WalSegment.TryParse(to, bytes) is { } last
            && first.Number <= last.Number
                ? new(first.Timeline, first.Number, last.Number)
                : throw DatabaseErrors.Damaged(entry, $"'{text}' is not a valid range of WAL segments");
    }

    /// <summary>As <see cref="In"/>, but null for a damaged record.</summary>
    public static List<WalRange>? TryIn(DatabaseSnapshot entry)
    {
        try
        {
            return In(entry);
        }
        catch (HoldfastException)
        {
            return null;
        }
    }

    /// <summary>The WAL of a chain's log snapshots, in their order.</summary>
    public static List<WalRange> ArchivedIn(IEnumerable<DatabaseSnapshot> chain) =>
        [.. chain.Where(entry => !entry.IsBase).SelectMany(In)];

    public static WalRange Of(WalSegment segment) => new(segment.Timeline, segment.Number, segment.Number);

    /// <summary>Sorts ranges, and joins those that touch or overlap.</summary>
    public static List<WalRange> Join(IEnumerable<WalRange> ranges)
    {
        List<WalRange> joined = [];
        foreach (var range in ranges.OrderBy(range => range.Timeline).ThenBy(range => range.First))
        {
            if (joined is [.., var open] && open.Timeline == range.Timeline && range.First <= open.Last + 1)
                joined[^1] = open with { Last = Math.Max(open.Last, range.Last) };
            else
                joined.Add(range);
        }

        return joined;
    }

    /// <summary>The numbers from <paramref name="from"/> to before <paramref name="end"/> that no range has.</summary>
    public static List<(ulong First, ulong Last)> Missing(IEnumerable<WalRange> ranges, ulong from, ulong end)
    {
        List<(ulong, ulong)> missing = [];
        foreach (var range in ranges.Where(range => range.First < end).OrderBy(range => range.First))
        {
            if (range.First > from)
                missing.Add((from, range.First - 1));
            from = Math.Max(from, range.Last + 1);
        }

        if (from < end)
            missing.Add((from, end - 1));
        return missing;
    }

    public bool Contains(WalSegment segment) => Overlaps(Of(segment));

    public bool Overlaps(WalRange other) => Timeline == other.Timeline && First <= other.Last && other.First <= Last;

    public IEnumerable<WalSegment> Segments()
    {
        for (var number = First; number <= Last; number++)
            yield return new(Timeline, number);
    }

    public string Format(long segmentBytes) =>
        $"{new WalSegment(Timeline, First).Name(segmentBytes)}-{new WalSegment(Timeline, Last).Name(segmentBytes)}";
}
