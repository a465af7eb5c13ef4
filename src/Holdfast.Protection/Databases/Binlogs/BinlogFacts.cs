namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>The stored format of a binary log chain, as docs/design/binary-logs.md describes it.</summary>
internal static class BinlogFacts
{
    public const string Directory = "binlog";
    public const string Start = "binlog-start";
    public const string Stop = "binlog-stop";
    public const string Range = "binlog-range";
    public const string Gtids = "binlog-gtids";
    public const string BaseName = "binlog-basename";
    public const string Durable = "binlog-durable";

    public static KeyValuePair<string, string> Version { get; } = new("binlog-format", "1");

    /// <summary>A base backup without a version has no position: its server had no binary log.</summary>
    public static bool IsKnown(DatabaseSnapshot entry) =>
        entry.Facts.Detail(Version.Key) is { } version ? version == Version.Value : entry.IsBase;

    /// <exception cref="HoldfastException"><c>database.log-format</c></exception>
    public static void RequireKnown(IEnumerable<DatabaseSnapshot> chain)
    {
        if (chain.FirstOrDefault(entry => !IsKnown(entry)) is { } newer)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.log-format",
                $"Snapshot {newer.Snapshot.ShortId} of '{newer.Facts.Name}' has an unknown binary log format.",
                "Use the version of Holdfast that made it."
            );
    }

    /// <summary>The server's position before a base backup began.</summary>
    public static BinlogPosition? StartOf(DatabaseSnapshot backup) =>
        BinlogPosition.TryParse(backup.Facts.Detail(Start));

    /// <summary>The server's position after a base backup ended.</summary>
    public static BinlogPosition? StopOf(DatabaseSnapshot backup) => BinlogPosition.TryParse(backup.Facts.Detail(Stop));

    /// <summary>A range that cannot be parsed is left out, and so becomes a gap.</summary>
    public static IEnumerable<BinlogRange> RangesOf(DatabaseSnapshot log) =>
        IsKnown(log) ? log.Facts.AllDetails(Range).Select(BinlogRange.TryParse).OfType<BinlogRange>() : [];

    public static IEnumerable<GtidRange> GtidsOf(DatabaseSnapshot log) =>
        log.Facts.AllDetails(Gtids).Select(GtidRange.TryParse).OfType<GtidRange>();

    public static IEnumerable<KeyValuePair<string, string>> Format(
        IEnumerable<BinlogRange> ranges,
        IEnumerable<GtidRange> gtids
    ) =>
        [
            .. ranges.Select(range => KeyValuePair.Create(Range, range.Format())),
            .. GtidRange.Join(gtids).Select(range => KeyValuePair.Create(Gtids, range.Format())),
        ];

    /// <summary>Released versions recorded no time in the facts of a base backup.</summary>
    public static DateTimeOffset TimeOf(DatabaseSnapshot entry) =>
        entry.DataTime ?? entry.Snapshot.Summary?.BackupEnd ?? entry.Snapshot.Time;
}
