namespace Holdfast.Protection.Databases.Postgres.Replicated;

/// <summary>The WAL that a member has.</summary>
/// <param name="History">The history of its timeline.</param>
/// <param name="Spooled">The segments in its spool.</param>
/// <param name="Live">The segments in pg_wal, including the open one and preallocated ones.</param>
/// <param name="Finished">The number of a segment that must have been spooled by now, or 0.</param>
internal sealed record MemberWal(
    TimelineHistory History,
    long SegmentBytes,
    IReadOnlySet<WalSegment> Spooled,
    IReadOnlySet<WalSegment> Live,
    ulong Finished
);

/// <summary>Chooses the segments that a member adds to a chain. Pure.</summary>
/// <param name="Segments">The segments to store, in order.</param>
/// <param name="Last">The last segment of the member's history that the vault has afterwards.</param>
/// <param name="Gap">Why recovery cannot reach it, or null.</param>
internal sealed record MemberWalPlan(IReadOnlyList<WalSegment> Segments, WalSegment? Last, string? Gap)
{
    /// <summary>Gets the newest base backup on the member's history.</summary>
    public DatabaseSnapshot? Base { get; private init; }

    /// <summary>Gets the first and last segment that the vault lacks between its oldest and its newest base.</summary>
    public (WalSegment First, WalSegment Last)? EarlierGap { get; private init; }

    /// <param name="member">What the member has.</param>
    /// <param name="chain">The snapshots of its database, oldest first.</param>
    public static MemberWalPlan Of(MemberWal member, IReadOnlyList<DatabaseSnapshot> chain)
    {
        var (history, bytes) = (member.History, member.SegmentBytes);
        // Not a base backup's own segments: retention may remove that base and keep an older one.
        var stored = WalRange.Join(WalRange.ArchivedIn(chain).SelectMany(PartOnPath));
        var bases = chain
            .Where(entry => entry.IsBase)
            .Select(entry => (Entry: entry, Base: PostgresBase.Of(entry)))
            .Where(each => history.Covers(each.Base.Timeline, each.Base.Stop))
            .Select(each => (each.Entry, Next: each.Base.Stop.LastSegmentNumber(bytes) + 1))
            .OrderBy(each => each.Next)
            .ToList();

        var spooled = member.Spooled.Where(IsOnPath).ToList();
        var end = spooled.Select(WalRange.Of).Concat(stored).Select(range => range.Last).Append(member.Finished).Max();
        // PostgreSQL archives a segment that it did not stream, such as one copied by a rewind, only at a checkpoint.
        var unspooled = member.Live.Where(segment =>
            IsOnPath(segment) && bases.Count > 0 && segment.Number >= bases[0].Next && segment.Number <= end
        );
        var segments = spooled
            .Union(unspooled)
            .Where(segment => !stored.Exists(range => range.Contains(segment)))
            .OrderBy(segment => segment.Number)
            .ToList();
        stored.AddRange(segments.Select(WalRange.Of));
        return new(segments, stored.Count == 0 ? null : SegmentAt(stored.Max(range => range.Last)), FindGap())
        {
            Base = bases.LastOrDefault().Entry,
            EarlierGap =
                bases.Count > 0 && Missing(bases[0].Next, bases[^1].Next - 1) is [var first, ..] earlier
                    ? (SegmentAt(first.First), SegmentAt(earlier[^1].Last))
                    : null,
        };

        // The segment in which a timeline was left differs from member to member. The next timeline has its valid part.
        bool IsOnPath(WalSegment segment) => segment.Timeline == TimelineOf(segment.Number);

        uint TimelineOf(ulong number) => history.TimelinesOf(number, bytes).FirstOrDefault();

        string? FindGap()
        {
            if (bases.Count == 0)
            {
                return chain.FirstOrDefault(entry => entry.IsBase) is { } lost
                    ? $"No base backup of '{lost.Facts.Name}' leads to timeline {history.Timeline}: "
                        + "a failover lost the commits that they contain. Later commits cannot be restored."
                    : null;
            }

            return Missing(bases[^1].Next, end)
                .Select(gap => WalGaps.Describe(bases[^1].Entry, gap.First))
                .FirstOrDefault();
        }

        WalSegment SegmentAt(ulong number) => new(TimelineOf(number), number);

        List<(ulong First, ulong Last)> Missing(ulong from, ulong to) =>
            WalRange.Missing(stored, from, Math.Min(to, end) + 1);

        IEnumerable<WalRange> PartOnPath(WalRange range)
        {
            var begin = 0UL;
            foreach (var (timeline, until) in history.Switches.Append((history.Timeline, new(ulong.MaxValue))))
            {
                var next = until.SegmentNumber(bytes);
                var (from, to) = (Math.Max(range.First, begin), Math.Min(range.Last + 1, next));
                if (timeline == range.Timeline && from < to)
                    yield return new(timeline, from, to - 1);
                begin = next;
            }
        }
    }
}
