using System.Globalization;
using Holdfast.Cluster.Calendars;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class TimeInputTests
{
    private static readonly TimeZoneInfo Berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    [Theory]
    [InlineData("2027-04-23", "00:00+02:00")]
    [InlineData(" 2027-04-23 12:00 ", "12:00+02:00")]
    [InlineData("2027-04-23T12:00:01.1234567+01:00", "12:00:01.1234567+01:00")]
    [InlineData("2027-04-23T12:00:01.123456001Z", "12:00:01.123456Z")]
    [InlineData("2027-04-23 12:00:01Z", "12:00:01Z")]
    [InlineData("2027-04-23 12:00:01 UTC", "12:00:01Z")]
    [InlineData("2027-04-23 12:00:01 UTC+1", "12:00:01+01:00")]
    [InlineData("2027-04-23 12:00:01 UTC−3:30", "12:00:01-03:30")]
    [InlineData("2027-04-23 12:00:01.894424-04", "12:00:01.894424-04:00")]
    [InlineData("2027-04-23 12:00:01.337 EDT", "12:00:01.337-04:00")]
    [InlineData("2027-04-23 12:00:01 +0530 IST", "12:00:01+05:30")]
    [InlineData("23.04.2027 12:00", "12:00+02:00")]
    [InlineData("04/23/2027 1:00 PM", "13:00+02:00")]
    [InlineData("Fri, 23 Apr 2027 12:00:01 GMT", "12:00:01Z")]
    [InlineData("Fri Apr 23 12:00:01 2027 CEST", "12:00:01+02:00")]
    [InlineData("Fri Apr 23 12:00:01 UTC 2027", "12:00:01Z")]
    public void Text_with_one_meaning_is_accepted(string text, string expected)
    {
        Assert.True(TimeInput.TryParse(text, Berlin, TimeProvider.System, out var time, out var problem), problem);
        Assert.Equal(DateTimeOffset.Parse("2027-04-23T" + expected, CultureInfo.InvariantCulture), time);
    }

    [Theory]
    [InlineData("03.04.2027", "ambiguous")]
    [InlineData("3/4/2027 12:00Z", "ambiguous")]
    [InlineData("27-04-23 12:00", "ambiguous")]
    [InlineData("2027-04-23 12:00 IST", "ambiguous")]
    [InlineData("2027-10-31 02:30", "occurs twice")]
    [InlineData("2027-03-28 02:30", "does not exist")]
    [InlineData("Thu 03.04.2027", "not a valid")]
    [InlineData("April 2027", "not a valid")]
    [InlineData("2027-02-30", "not a valid")]
    [InlineData("2027-04-23 25:00", "not a valid")]
    [InlineData("2027-04-23 12:00+15", "not a valid")]
    [InlineData("2027-04-23T12:00:00 01:00", "not a valid")]
    [InlineData("", "not a valid")]
    public void Other_text_is_refused_with_the_reason(string text, string reason)
    {
        Assert.False(TimeInput.TryParse(text, Berlin, TimeProvider.System, out _, out var problem));
        Assert.Contains(reason, problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ambiguous_target_time_is_a_usage_error()
    {
        var ran = await CommandLineRun.OfAsync("database verify orders --target-time 03.04.2027");

        Assert.Equal(2, ran.Exit);
        Assert.Contains("ambiguous", ran.Error, StringComparison.Ordinal);
    }
}
