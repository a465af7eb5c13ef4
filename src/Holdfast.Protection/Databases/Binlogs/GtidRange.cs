namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>The lowest and highest GTID of one source in a snapshot. Not every number in between exists.</summary>
internal sealed record GtidRange(string Source, ulong First, ulong Last)
{
    public static GtidRange? TryParse(string text) =>
        text.Split('~') is [var from, var to] && Gtid.TryParse(from) is { } first && ulong.TryParse(to, out var last)
            ? new(first.Source, first.Number, last)
            : null;

    public static IEnumerable<GtidRange> Join(IEnumerable<GtidRange> ranges) =>
        ranges
            .GroupBy(range => range.Source)
            .Select(same => new GtidRange(same.Key, same.Min(range => range.First), same.Max(range => range.Last)));

    public bool Contains(Gtid gtid) => gtid.Source == Source && gtid.Number >= First && gtid.Number <= Last;

    public string Format() => $"{Source}{First}~{Last}";
}
