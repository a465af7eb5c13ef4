using System.Globalization;
using System.Numerics;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>What a log backup's snapshot says that it holds.</summary>
public sealed record PostgresLog
{
    public required long SegmentBytes { get; init; }

    /// <summary>Gets the segments, in order.</summary>
    public required IReadOnlyList<WalSegment> Segments { get; init; }

    /// <summary>Gets the other files: histories of timelines, partial segments, labels.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    /// <summary>Gets when the newest of them was written: transactions up to about then are in it.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>Reads it.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c></exception>
    public static PostgresLog Of(DatabaseSnapshot snapshot)
    {
        if (!TrySegmentBytes(snapshot.Facts, out var segmentBytes)) throw DatabaseErrors.Damaged(snapshot, "its snapshot records no WAL segment size");
        return new()
        {
            SegmentBytes = segmentBytes,
            Segments = [.. SegmentsOf(snapshot)],
            Others = [.. snapshot.Facts.AllDetails("file")],
            Until = FactTime.TryParse(snapshot.Facts.Detail("until"), out var until) ? until : null,
        };
    }

    /// <summary>The segments that a snapshot of a database has by what it says itself, whether it is of log or a base.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c></exception>
    public static IEnumerable<WalSegment> SegmentsOf(DatabaseSnapshot snapshot) =>
        WalRange.In(snapshot).SelectMany(range => range.Segments());

    /// <summary>As details of the snapshot's facts: segments as ranges, so that a snapshot stays small however many there are.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Format()
    {
        List<KeyValuePair<string, string>> details = [new("segment-bytes", SegmentBytes.ToString(CultureInfo.InvariantCulture))];
        foreach (var range in WalRange.Join(Segments.Select(WalRange.Of)))
            details.Add(new("wal", range.Format(SegmentBytes)));
        details.AddRange(Others.Select(name => new KeyValuePair<string, string>("file", name)));
        if (Until is { } until) details.Add(new("until", FactTime.Format(until)));
        return details;
    }

    internal static bool TrySegmentBytes(DatabaseFacts facts, out long bytes) =>
        long.TryParse(facts.Detail("segment-bytes"), NumberStyles.None, CultureInfo.InvariantCulture, out bytes) && BitOperations.IsPow2(bytes) && bytes is >= 1 << 20 and <= 1 << 30;
}
