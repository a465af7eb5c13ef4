using System.Globalization;
using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Reports;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Reports;

/// <summary>The times at which a report is due. Pure.</summary>
/// <param name="Day">Null for every day.</param>
internal sealed record ReportCalendar(TimeOnly At, DayOfWeek? Day, TimeZoneInfo Zone)
{
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>.</exception>
    public static ReportCalendar Parse(ReportSchedule schedule)
    {
        var isWeekly = ReportPeriod.DaysOf(schedule.Period) > 1;
        if (!TimeOnly.TryParseExact(schedule.At, "H:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out var at))
            throw Invalid("at", $"'{schedule.At}' is not a time from 00:00 to 23:59");
        if (schedule.Zone is null || !TimeZoneInfo.TryFindSystemTimeZoneById(schedule.Zone, out var zone))
            throw Invalid("zone", $"'{schedule.Zone}' is not a known time zone; use a name such as Europe/Berlin");
        if (!isWeekly && schedule.Day is not null)
            throw Invalid("day", "applies only to a weekly report");
        return new(at, isWeekly ? ParseDay(schedule.Day ?? "monday") : null, zone);
    }

    /// <summary>The schedule in its standard spelling.</summary>
    public ReportSchedule ToSchedule(string channel) =>
        new(
            channel,
            Day is null ? ReportSchedule.Daily : ReportSchedule.Weekly,
            At.ToString("HH:mm", CultureInfo.InvariantCulture),
            Zone.Id,
            Day?.ToString().ToLowerInvariant()
        );

    public DateTimeOffset After(DateTimeOffset time) => Around(time).First(due => due > time);

    public DateTimeOffset Before(DateTimeOffset time) => Around(time).Last(due => due < time);

    private static DayOfWeek ParseDay(string text)
    {
        foreach (var day in Enum.GetValues<DayOfWeek>())
        {
            if (text.Length >= 3 && day.ToString().StartsWith(text, StringComparison.OrdinalIgnoreCase))
                return day;
        }

        throw Invalid("day", $"'{text}' is not a weekday, such as monday");
    }

    private IEnumerable<DateTimeOffset> Around(DateTimeOffset time) =>
        from offset in Enumerable.Range(-8, 17)
        let date = WallClock.DayOf(time, Zone).AddDays(offset)
        where Day is null || date.DayOfWeek == Day
        select WallClock.FirstAt(date.ToDateTime(At), Zone).ToUniversalTime();
}
