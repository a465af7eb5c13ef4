using System.Globalization;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Reports;

namespace Holdfast.Management.Tests.Reports;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ReportCalendarTests
{
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 10, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("daily", null, 365)]
    [InlineData("Weekly", "Sun", 52)]
    public void The_periods_of_a_year_are_adjacent_although_the_clocks_skip_and_repeat_that_time(
        string period,
        string? day,
        int count
    )
    {
        var report = Scheduled(new("mail", period, "2:30", "Europe/Berlin", day));
        List<ReportPeriod> sent = [];

        for (var now = Start; now < Start.AddYears(1); now = now.AddHours(1))
        {
            if (report.DuePeriod(now) is not { } due)
                continue;
            Assert.Equal(report.NextDue(), due.To);
            sent.Add(due);
            report = report with { CoveredUntil = due.To };
        }

        Assert.Equal(count, sent.Count);
        Assert.Equal(sent.SkipLast(1).Select(one => one.To), sent.Skip(1).Select(one => one.From));
        Assert.Contains(sent, one => one.To == DateTimeOffset.Parse("2027-07-04T00:30Z", CultureInfo.InvariantCulture));
    }

    [Fact]
    public void A_small_step_back_of_the_clock_repeats_nothing_and_a_large_one_does_not_end_the_reports()
    {
        var report = Scheduled(new("mail"));

        Assert.Null((report with { CoveredUntil = Start.AddHours(7) }).DuePeriod(Start));
        Assert.NotNull((report with { CoveredUntil = Start.AddYears(5) }).DuePeriod(Start));
    }

    [Theory]
    [InlineData("monthly", "07:00", "UTC", null, "period")]
    [InlineData("daily", "24:00", "UTC", null, "at")]
    [InlineData("daily", "7pm", "UTC", null, "at")]
    [InlineData("daily", "07:00", "Berlin", null, "zone")]
    [InlineData("daily", "07:00", "", null, "zone")]
    [InlineData("daily", "07:00", "UTC", "monday", "day")]
    [InlineData("weekly", "07:00", "UTC", "1", "day")]
    [InlineData("weekly", "07:00", "UTC", "t", "day")]
    public void An_invalid_schedule_names_its_field(string period, string at, string zone, string? day, string field) =>
        Assert.StartsWith(
            $"{field}: ",
            Assert.Throws<HoldfastException>(() => ReportCalendar.Parse(new("mail", period, at, zone, day))).Message
        );

    private static ScheduledReport Scheduled(ReportSchedule schedule) => new("morning", Guid.Empty, schedule, Start);
}
