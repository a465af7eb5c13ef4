using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>Reads the schedules that the console shows in words, such as <c>Daily at 03:30</c>.</summary>
internal static partial class WordedSchedule
{
    /// <summary>Every month has this day, so no run is skipped.</summary>
    private const int LastDayOfEveryMonth = 28;

    /// <returns>The cron expression; null for other text.</returns>
    public static string? ToCron(string text)
    {
        if (Words().Match(text) is not { Success: true, Groups: var parts })
            return null;
        var (hour, minute) = (Number(parts["hour"]), Number(parts["minute"]));
        var days = parts["day"].Success ? Monthly(Number(parts["day"])) : Weekly(parts["days"].Value);
        return days is null || hour > 23 || minute > 59 ? null : $"{minute} {hour} {days}";
    }

    /// <summary>Why text in the form of such a schedule is none; null for text of another form.</summary>
    public static string? FindProblem(string text) =>
        Words().IsMatch(text) && ToCron(text) is null
            ? $"'{text}' is not a schedule. Use daily, weekdays, a day such as Mondays, or monthly on day 1 to "
                + $"{LastDayOfEveryMonth}, and a time up to 23:59."
            : null;

    private static int Number(Group digits) => int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    private static string? Monthly(int day) => day is >= 1 and <= LastDayOfEveryMonth ? $"{day} * *" : null;

    private static string? Weekly(string days) =>
        days.ToLowerInvariant() switch
        {
            "daily" => "* * *",
            "weekdays" => "* * 1-5",
            [.. var name, 's'] when Enum.TryParse<DayOfWeek>(name, ignoreCase: true, out var day) => $"* * {(int)day}",
            _ => null,
        };

    [GeneratedRegex(
        @"^ *(?:monthly +on +day +(?<day>[0-9]{1,2})|(?<days>[a-z]+)) +at +(?<hour>[0-9]{1,2}):(?<minute>[0-9]{2}) *\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Words();
}
