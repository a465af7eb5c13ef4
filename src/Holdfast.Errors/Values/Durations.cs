using System.Globalization;

namespace Holdfast;

/// <summary>Durations as people write them: <c>250ms</c>, <c>1.5s</c>, <c>1h30m</c>, <c>2 days</c>, <c>1w</c>.</summary>
public static class Durations
{
    private const int GreatestCount = 1_000_000_000;

    private static readonly (string Unit, TimeSpan Length)[] Units =
    [
        ("ms", TimeSpan.FromMilliseconds(1)),
        ("s", TimeSpan.FromSeconds(1)),
        ("m", TimeSpan.FromMinutes(1)),
        ("h", TimeSpan.FromHours(1)),
        ("d", TimeSpan.FromDays(1)),
    ];

    /// <summary>Reads a duration. A bare number is refused, because nobody can know its unit.</summary>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = default;
        if (TimeTerms.Split(text) is not { } terms)
            return false;

        var (ticks, previous) = (0m, long.MaxValue);
        foreach (var (count, unit) in terms)
        {
            // Units must descend: 2m5d is a retention period, in which m means months.
            if (TicksOf(unit) is not { } length || length >= previous || count > GreatestCount)
                return false;
            (ticks, previous) = (ticks + (count * length), length);
        }

        if (ticks > TimeSpan.FromDays(3650).Ticks)
            return false;

        duration = TimeSpan.FromTicks((long)ticks);
        return true;
    }

    /// <summary>Writes a duration in the largest unit that holds it as a whole number; exact for whole milliseconds.</summary>
    public static string Format(TimeSpan duration)
    {
        if (duration == TimeSpan.Zero)
            return "0s";
        // As milliseconds, this would be a number that TryParse refuses.
        if (duration.TotalMilliseconds > GreatestCount && duration.Ticks % TimeSpan.TicksPerSecond != 0)
            return string.Create(CultureInfo.InvariantCulture, $"{(decimal)duration.Ticks / TimeSpan.TicksPerSecond}s");

        foreach (var (unit, length) in Units.Reverse())
        {
            if (duration.Ticks % length.Ticks == 0)
                return string.Create(CultureInfo.InvariantCulture, $"{duration.Ticks / length.Ticks}{unit}");
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{(decimal)duration.Ticks / TimeSpan.TicksPerMillisecond}ms"
        );
    }

    /// <summary>The sentence that says that a text is no duration.</summary>
    public static string Complaint(string text) =>
        $"'{text}' is not a duration; use a number and a unit, such as 250ms, 30s, 5m, 1h or 2d.";

    private static long? TicksOf(string unit) =>
        unit switch
        {
            "w" => 7 * TimeSpan.TicksPerDay,
            "min" => TimeSpan.TicksPerMinute,
            _ => Array.Find(Units, known => known.Unit == unit) is { Unit: not null } found ? found.Length.Ticks : null,
        };
}
