using System.Globalization;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Finds the zone that a server calls SYSTEM by its offsets, since it reports no name.</summary>
internal static class ServerTimeZone
{
    public const string Utc = "UTC";

    private const long Week = 7 * TimeSpan.SecondsPerDay;
    private const long Year = 53 * Week;

    // Until 1975, some offsets had seconds, which .NET rounds. A TIMESTAMP ends in 2038.
    private const long First = 5 * Year;
    private const long Last = int.MaxValue - Week;

    /// <summary>Null if no zone of this machine had the server's offsets in the last year.</summary>
    public static async Task<string?> IdentifyAsync(SqlClient client, DateTimeOffset now, CancellationToken token) =>
        Identify(await ReadOffsetsAsync(client, First, Last, token), now);

    /// <summary>Whether the server had a zone's offsets in the last year. An unknown zone cannot be compared.</summary>
    public static async Task<bool> HasAsync(SqlClient client, string name, DateTimeOffset now, CancellationToken token)
    {
        var end = EndOfLastYear(now);
        return !TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
            || CountDifferences(zone, await ReadOffsetsAsync(client, end - Year, end, token)) == 0;
    }

    /// <summary>The best match wins, because the server may have another version of the zone data.</summary>
    public static string? Identify(List<(long Time, long Offset)> offsets, DateTimeOffset now)
    {
        var end = EndOfLastYear(now);
        var recent = offsets.FindAll(probe => probe.Time <= end && probe.Time > end - Year);
        (string? Name, int Differences) best = (null, int.MaxValue);
        foreach (var name in Candidates())
        {
            if (!TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) || CountDifferences(zone, recent) > 0)
                continue;
            if (CountDifferences(zone, offsets) is var differences && differences < best.Differences)
                best = (name, differences);
            if (differences == 0)
                break;
        }

        return best.Name;
    }

    /// <summary>The C library takes an unknown name for UTC, without an error.</summary>
    public static bool IsInstalled(string name) =>
        name == Utc
        || (name.Split('/').All(part => part is not ("" or "..")) && File.Exists($"/usr/share/zoneinfo/{name}"));

    private static long EndOfLastYear(DateTimeOffset now) => Math.Clamp(now.ToUnixTimeSeconds(), First + Year, Last);

    private static IEnumerable<string> Candidates()
    {
        yield return Utc;
        if (IsInstalled(TimeZoneInfo.Local.Id))
            yield return TimeZoneInfo.Local.Id;
        foreach (var zone in TimeZoneInfo.GetSystemTimeZones(skipSorting: true))
            yield return zone.Id;
        for (var hours = -14; hours <= 12; hours++)
            yield return string.Create(CultureInfo.InvariantCulture, $"Etc/GMT{hours:+0;-0}");
    }

    private static int CountDifferences(TimeZoneInfo zone, List<(long Time, long Offset)> offsets) =>
        offsets.Count(probe =>
            zone.GetUtcOffset(DateTimeOffset.FromUnixTimeSeconds(probe.Time)) != TimeSpan.FromSeconds(probe.Offset)
        );

    /// <summary>Asks for the offset from UTC once in each week.</summary>
    private static async Task<List<(long Time, long Offset)>> ReadOffsetsAsync(
        SqlClient client,
        long first,
        long last,
        CancellationToken token
    )
    {
        var digits = $"({string.Join(" union all ", Enumerable.Range(0, 60).Select(digit => $"select {digit} n"))})";
        var rows = await client.QueryAsync(
            $"""
            set time_zone = 'SYSTEM';
            select t, timestampdiff(second, '1970-01-01', from_unixtime(t)) - t
            from (select {first} + {Week} * (60 * a.n + b.n) t from {digits} a, {digits} b) weeks where t <= {last}
            """,
            token
        );
        return rows.ConvertAll(row =>
            (long.Parse(row[0], CultureInfo.InvariantCulture), long.Parse(row[1], CultureInfo.InvariantCulture))
        );
    }
}
