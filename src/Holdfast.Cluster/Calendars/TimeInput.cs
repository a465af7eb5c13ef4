using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Cluster.Calendars;

/// <summary>Parses the dates and times that users type. Text with more than one meaning is refused.</summary>
public static partial class TimeInput
{
    /// <summary>The next step to suggest after a refusal.</summary>
    public const string Hint = "Use a format such as 2026-11-21 13:05:00 or 2026-11-21T13:05:00+01:00.";

    private const string Invalid = "is not a valid date and time";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Parses a date, a date and time, or a time of today.</summary>
    /// <param name="text">What the user typed.</param>
    /// <param name="zone">The time zone of text that names none.</param>
    /// <param name="clock">Supplies today's date.</param>
    /// <param name="time">The result.</param>
    /// <param name="problem">Why the text was refused, as a clause that begins with the quoted text.</param>
    public static bool TryParse(
        string text,
        TimeZoneInfo zone,
        TimeProvider clock,
        out DateTimeOffset time,
        [NotNullWhen(false)] out string? problem
    )
    {
        try
        {
            // The console prints negative offsets with a typographic minus.
            (time, problem) = (Parse(text.Trim().Replace('−', '-'), zone, clock), null);
            return true;
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            (time, problem) = (default, $"'{text}' {(error is FormatException ? error.Message : Invalid)}");
            return false;
        }
    }

    private static DateTimeOffset Parse(string text, TimeZoneInfo zone, TimeProvider clock)
    {
        var parts = DateAndTime().Match(text);
        if (!parts.Success)
            return InZone(ParseDate(text).ToDateTime(TimeOnly.MinValue), zone);
        if (
            !TimeOnly.TryParse(parts.Groups["time"].Value.Replace(',', '.'), CultureInfo.InvariantCulture, out var time)
        )
            throw new FormatException(Invalid);

        var offset = ParseOffset(parts);
        var now = clock.GetUtcNow();
        var date = $"{parts.Groups["date"]} {parts.Groups["year"]}".Trim() is { Length: > 0 } written
            ? ParseDate(written)
            : DateOnly.FromDateTime(now.ToOffset(offset ?? zone.GetUtcOffset(now)).DateTime);
        return offset is { } known ? new(date, time, known) : InZone(date.ToDateTime(time), zone);
    }

    private static DateOnly ParseDate(string text)
    {
        if (NumericDate().Match(text) is not { Success: true, Groups: var fields })
        {
            return NamedMonthDate().IsMatch(text) && DateOnly.TryParse(text, CultureInfo.InvariantCulture, out var date)
                ? date
                : throw new FormatException(Invalid);
        }

        var (first, second, third) = (Number(fields[1]), Number(fields[2]), Number(fields[3]));
        if (fields[1].Length == 4)
            return new(first, second, third);
        if (fields[3].Length != 4)
            throw new FormatException("is ambiguous: the year needs four digits");
        if (first != second && first <= 12 && second <= 12)
            throw new FormatException("is ambiguous: day and month can be read in either order");
        return new(third, Math.Min(first, second), Math.Max(first, second));
    }

    private static TimeSpan? ParseOffset(Match parts)
    {
        if (parts.Groups["sign"].Success)
        {
            var offset = new TimeSpan(Number(parts.Groups["hours"]), Number(parts.Groups["minutes"]), 0);
            return parts.Groups["sign"].Value == "-" ? -offset : offset;
        }

        // PostgreSQL's log prints abbreviations. Those shared by several zones (CST, IST, PST) are left out.
        int? hours = parts.Groups["zone"].Value.ToUpperInvariant() switch
        {
            "" => null,
            "Z" or "UTC" or "GMT" or "WET" => 0,
            "CET" or "WEST" or "BST" => 1,
            "CEST" or "EET" or "SAST" => 2,
            "EEST" or "MSK" => 3,
            "HKT" or "AWST" => 8,
            "JST" or "KST" => 9,
            "AEST" => 10,
            "AEDT" => 11,
            "NZST" => 12,
            "NZDT" => 13,
            "EDT" => -4,
            "EST" => -5,
            "MDT" => -6,
            "MST" or "PDT" => -7,
            var name => throw new FormatException($"has an unknown or ambiguous time zone, {name}; give a UTC offset"),
        };
        return hours is { } known ? TimeSpan.FromHours(known) : null;
    }

    private static DateTimeOffset InZone(DateTime local, TimeZoneInfo zone)
    {
        if (zone.IsAmbiguousTime(local))
            throw new FormatException($"is ambiguous: it occurs twice in {zone.Id}; give a UTC offset");
        if (zone.IsInvalidTime(local))
            throw new FormatException($"does not exist in {zone.Id}: the clocks skip it");
        return new(local, zone.GetUtcOffset(local));
    }

    private static int Number(Group group) => group.Success ? int.Parse(group.Value, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(
        """
            ^(?:(?<date>[^:]{1,40}?),?(?:T|\s+))?
            (?<time>[0-9]{1,2}:[0-9]{2}(?::[0-9]{2}(?:[.,][0-9]+)?)?(?:\s?[AP]M)?)
            (?:\s(?<year>[12][0-9]{3}))?
            (?:\s?(?:UTC|GMT)?(?<sign>[+-])(?<hours>[0-9]{1,2})(?::?(?<minutes>[0-5][0-9]))?)?
            (?:\s?(?<zone>[A-Z]{1,5}))?
            (?:\s(?<year>[12][0-9]{3}))?$
            """,
        Options | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex DateAndTime();

    [GeneratedRegex("^([0-9]{1,4})[-./]([0-9]{1,2})[-./]([0-9]{1,4})$", Options)]
    private static partial Regex NumericDate();

    // A month name, a four-digit year and a day, in any order.
    [GeneratedRegex(@"^(?=.*(?:jan|feb|mar|apr|may|ju[nl]|aug|sep|oct|nov|dec))(?=.*\b\d{4}\b).*\b\d\d?\b", Options)]
    private static partial Regex NamedMonthDate();
}
