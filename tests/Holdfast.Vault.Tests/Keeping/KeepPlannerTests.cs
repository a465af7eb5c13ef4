using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Snapshots;

namespace Holdfast.Vault.Tests.Keeping;

[Tier(Tier.Quick), Area(Area.Backup)]
public class KeepPlannerTests
{
    private static readonly DateTimeOffset Now = Some.Noon.AddHours(1);

    [Fact]
    public void Without_rules_everything_is_kept()
    {
        var decision = Assert.Single(SnapshotRules.Decide([Some.Snapshot(1)], new(), Now));

        Assert.Equal(["policy is empty"], decision.Reasons);
    }

    [Fact]
    public void Each_rule_says_what_it_keeps()
    {
        Snapshot[] list = [.. Enumerable.Range(0, 6).Select(day => Some.Snapshot(day, Some.Noon.AddDays(-day)))];

        var decisions = SnapshotRules.Decide(list, new() { Last = 1, Daily = 2, Monthly = 2, Yearly = 1 }, Now);

        Assert.Equal(["last snapshot", "daily snapshot", "monthly snapshot", "yearly snapshot"], decisions[0].Reasons);
        Assert.Equal(["daily snapshot"], decisions[1].Reasons);
        Assert.All(decisions.Take(2..5), decision => Assert.False(decision.Keep));
        Assert.Equal(["oldest monthly snapshot"], decisions[5].Reasons);
    }

    [Fact]
    public void A_day_is_counted_where_the_backup_was_made()
    {
        var late = Some.Snapshot(1, new(2026, 3, 30, 23, 30, 0, TimeSpan.FromHours(-5)));
        var nextDayThere = Some.Snapshot(2, new(2026, 3, 31, 0, 30, 0, TimeSpan.FromHours(-5)));

        var decisions = SnapshotRules.Decide([late, nextDayThere], new() { Daily = 5 }, Now.AddDays(9));

        Assert.All(decisions, decision => Assert.True(decision.Keep)); // In UTC both are on 31 March.
    }

    [Fact]
    public void A_held_snapshot_stays_whatever_the_rules_say()
    {
        var held = Some.Snapshot(1, Some.Noon.AddYears(-9), "web1", ReservedTags.Hold);

        var decisions = SnapshotRules.Decide([held, Some.Snapshot(2)], new() { Last = 1 }, Now);

        Assert.Equal(["legal hold"], decisions[1].Reasons);
    }

    [Fact]
    public void The_last_snapshot_in_which_nothing_is_missing_stays_until_there_is_another()
    {
        Snapshot[] list = [.. Enumerable.Range(1, 4).Select(day => Some.Snapshot(day, Some.Noon.AddDays(day - 5)) with { Facts = new() { IsIncomplete = day > 2 } })];

        var decisions = SnapshotRules.Decide(list, new() { Last = 1 }, Now);

        Assert.Equal(["last snapshot", "", "last complete snapshot", ""], decisions.Select(decision => string.Join(", ", decision.Reasons)));
        Assert.Equal([true, false, false, false, false], SnapshotRules.Decide([.. list, Some.Snapshot(5)],
            new() { Last = 1 }, Now).Select(decision => decision.Keep));
    }

    /// <summary>A clock that was years ahead for a day: restic forgets every backup that is made until then.</summary>
    [Fact]
    public void What_a_wrong_clock_dated_in_the_future_does_not_take_the_place_of_what_is_made_now()
    {
        Snapshot[] list = [Some.Snapshot(1, Now.AddYears(3)), Some.Snapshot(2, Now.AddYears(2)), .. Enumerable.Range(3, 5).Select(day => Some.Snapshot(day, Some.Noon.AddDays(-day)))];

        var kept = SnapshotRules.Decide(list, new() { Last = 2, Yearly = 1 }, Now).Where(decision => decision.Keep);

        Assert.Equal(list[..4], kept.Select(decision => decision.Snapshot));
        Assert.All(SnapshotRules.Decide(list[..2], new() { Last = 1 }, Now), decision => Assert.True(decision.Keep));
    }

    [Fact]
    public void Within_counts_back_from_the_newest_that_is_not_in_the_future()
    {
        Snapshot[] list = [Some.Snapshot(1, Now.AddYears(3)), Some.Snapshot(2, Some.Noon), Some.Snapshot(3, Some.Noon.AddDays(-1)), Some.Snapshot(4, Some.Noon.AddDays(-3))];

        var kept = SnapshotRules.Decide(list, new() { Within = new(0, 0, 2, 0) }, Now).Where(decision => decision.Keep);

        Assert.Equal(list[..3], kept.Select(decision => decision.Snapshot));
    }

    [Theory]
    [InlineData("1m", "2026-03-03T12:00:00")] // 31 February runs over into March, as in restic.
    [InlineData("1w2d", "2026-03-22T12:00:00")]
    [InlineData("1 year 1 day", "2025-03-30T12:00:00")]
    [InlineData("1y", "2025-03-31T12:00:00")]
    [InlineData("2y1m1d1h", "2024-03-01T11:00:00")]
    [InlineData("13m", "2025-03-03T12:00:00")]
    public void A_span_goes_back_by_the_calendar(string span, string expected)
    {
        Assert.True(KeepSpan.TryParse(span, out var parsed));

        Assert.Equal(DateTimeOffset.Parse(expected + "Z", System.Globalization.CultureInfo.InvariantCulture), parsed.Before(Some.Noon));
    }

    [Theory]
    [InlineData("5")]
    [InlineData("5min")]
    [InlineData("1.5d")]
    [InlineData("d")]
    [InlineData("-")]
    [InlineData("-1d")]
    [InlineData("1y-13m")]
    [InlineData("9999999999y")]
    public void What_is_no_span_is_refused(string text) => Assert.False(KeepSpan.TryParse(text, out _));

    [Fact]
    public void A_span_before_all_calendars_keeps_everything()
    {
        var decisions = SnapshotRules.Decide([Some.Snapshot(1), Some.Snapshot(2, Some.Noon.AddYears(-500))],
            new() { Within = new(9999, 0, 0, 0) }, Now);

        Assert.All(decisions, decision => Assert.True(decision.Keep));
    }
}
