using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SchedulePreviewTests
{
    private static readonly DateTimeOffset Now = new(2026, 3, 27, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 4 * * *", "Europe/Berlin", new[] { 15, 38, 62 })] // Daylight saving time begins on the 29th.
    [InlineData("every 6h", null, new[] { 6, 12, 18 })]
    [InlineData("every 6h from end", null, new[] { 6 })]
    [InlineData("on-demand", null, new int[0])]
    public void The_next_runs_are_listed(string when, string? zone, int[] hours) =>
        Assert.Equal(hours.Select(hour => Now.AddHours(hour)), SchedulePreview.Of(when, zone, Now).Runs);

    [Theory]
    [InlineData("nightly", null, "cron expression")]
    [InlineData("every 1h", "Mars/Olympus", "time zone")]
    public void A_mistake_is_explained(string when, string? zone, string problem) =>
        Assert.Contains(problem, SchedulePreview.Of(when, zone, Now).Problem, StringComparison.Ordinal);
}
