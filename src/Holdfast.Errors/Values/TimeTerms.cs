using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast;

/// <summary>Splits <c>1h30m</c> or <c>1 hour 30 minutes</c> into terms, for durations and retention periods.</summary>
internal static partial class TimeTerms
{
    private const int LongestText = 200;

    /// <summary>Returns each number with the short name of its unit, or null if the text has another form.</summary>
    /// <remarks>
    /// <c>m</c> and <c>M</c> are returned as typed, because only the caller knows whether they are minutes or months.
    /// </remarks>
    public static List<(decimal Count, string Unit)>? Split(string text)
    {
        if (text.Length > LongestText || Terms().Match(text) is not { Success: true, Groups: var parts })
            return null;

        List<(decimal, string)> terms = [];
        foreach (var (number, unit) in parts["number"].Captures.Zip(parts["unit"].Captures))
        {
            var style = NumberStyles.AllowDecimalPoint;
            if (!decimal.TryParse(number.ValueSpan, style, CultureInfo.InvariantCulture, out var count))
                return null;
            terms.Add((count, ShortName(unit.Value)));
        }

        return terms;
    }

    private static string ShortName(string unit) =>
        unit.ToLowerInvariant() switch
        {
            "m" => unit,
            "msec" or "msecs" or "millisecond" or "milliseconds" => "ms",
            "sec" or "secs" or "second" or "seconds" => "s",
            "mins" or "minute" or "minutes" => "min",
            "hr" or "hrs" or "hour" or "hours" => "h",
            "day" or "days" => "d",
            "week" or "weeks" => "w",
            "month" or "months" => "mo",
            "year" or "years" => "y",
            var other => other,
        };

    [GeneratedRegex(@"^\s*((?<number>[0-9.]+)\s*(?<unit>[A-Za-z]+)\s*)+\z")]
    private static partial Regex Terms();
}
