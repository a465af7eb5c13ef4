using System.Globalization;
using System.Text;

namespace Holdfast;

/// <summary>A span of the calendar as restic writes it: <c>2y5m7d3h</c>. A month is not a number of days.</summary>
public readonly record struct KeepSpan(int Years, int Months, int Days, int Hours)
{
    private const int Greatest = 100_000;

    /// <summary>Gets whether it is no span at all.</summary>
    public bool IsZero => this == default;

    /// <summary>Reads <c>6y5m234d37h</c> or <c>2 weeks</c>, in any order; negative numbers are refused. A unit given twice counts as it was given last.</summary>
    public static bool TryParse(string text, out KeepSpan span)
    {
        span = default;
        if (string.IsNullOrWhiteSpace(text))
            return true;
        if (TimeTerms.Split(text) is not { } terms)
            return false;

        var weeks = 0;
        foreach (var (count, unit) in terms)
        {
            if (count > Greatest || count.Scale > 0)
                return false;

            var number = (int)count;
            switch (unit)
            {
                case "y":
                    span = span with { Years = number };
                    break;
                case "m" or "M" or "mo":
                    span = span with { Months = number };
                    break;
                case "w":
                    weeks = number;
                    break;
                case "d":
                    span = span with { Days = number };
                    break;
                case "h":
                    span = span with { Hours = number };
                    break;
                default:
                    return false;
            }
        }

        span = span with { Days = span.Days + (7 * weeks) };
        return span.Days <= Greatest;
    }

    /// <summary>The time this long before another. A day that a month does not have runs over into the next month (31 March less a month is 3 March), as restic counts.</summary>
    public DateTimeOffset Before(DateTimeOffset time)
    {
        try
        {
            var month = ((time.Year - Years) * 12) + (time.Month - 1 - Months);
            var first = new DateTimeOffset(Math.DivRem(month, 12, out var index), index + 1, 1, 0, 0, 0, time.Offset);
            return first.AddDays(time.Day - 1 - Days).Add(time.TimeOfDay).AddHours(-(double)Hours);
        }
        catch (ArgumentOutOfRangeException)
        {
            return DateTimeOffset.MinValue; // Before any calendar: everything is within.
        }
    }

    /// <summary>As <see cref="Before(DateTimeOffset)"/>, but earlier if the zone's clocks went back since.</summary>
    /// <remarks>restic counts days on the local wall clock, so one of its days can have 25 hours.</remarks>
    public DateTimeOffset Before(DateTimeOffset time, TimeZoneInfo zone)
    {
        var start = Before(time);
        var calendarPart = this with { Hours = 0 };
        if (calendarPart.IsZero || start.Year == 1 || zone.GetUtcOffset(time) != time.Offset)
            return start;

        var day = calendarPart.Before(time);
        // An hour earlier too: a wall-clock time in the repeated hour counts as its first occurrence.
        TimeSpan[] offsets = [time.Offset, zone.GetUtcOffset(day), zone.GetUtcOffset(day.AddHours(-1))];
        return start - (offsets.Max() - time.Offset);
    }

    public override string ToString()
    {
        var text = new StringBuilder();
        foreach (
            var (number, unit) in (ReadOnlySpan<(int, char)>)[(Years, 'y'), (Months, 'm'), (Days, 'd'), (Hours, 'h')]
        )
        {
            if (number != 0)
                text.Append(CultureInfo.InvariantCulture, $"{number}{unit}");
        }

        return text.ToString();
    }
}
