using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class SuspectOptionTests
{
    private static readonly DateTimeOffset Zero = new(2026, 5, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Snapshot Shop = At(1, "shop");
    private static readonly Snapshot Wiki = At(2, "wiki");
    private static readonly Snapshot Mail = At(3, "mail");
    private static readonly Snapshot[] All = [Shop, Wiki, Mail, After(Shop, 4), After(Shop, 5), After(Wiki, 6)];

    [Fact]
    public void Without_the_option_each_suspect_item_blocks_the_plan_and_names_its_last_good_snapshot() =>
        Assert.Collection(
            Recover(All, null).Plan.Blockers,
            blocker => Assert.Matches("55555555 .* of shop .* 11111111", blocker),
            blocker => Assert.Matches("66666666 .* of wiki .* 22222222", blocker),
            blocker => Assert.Matches("--suspect last-good.*--suspect newest", blocker)
        );

    [Theory]
    [InlineData("last-good", "123")]
    [InlineData("newest", "563")]
    public void One_option_decides_for_all_items(string choice, string expected)
    {
        var (plan, used) = Recover(All, choice);

        Assert.Equal(expected, used);
        Assert.Empty(plan.Blockers);
    }

    [Fact]
    public void An_item_with_only_suspect_snapshots_is_recovered_from_the_newest_and_only_on_request()
    {
        Assert.Contains("no good one", Recover(All[1..], "last-good").Plan.Blockers[0]);
        Assert.Empty(Recover(All[1..], "newest").Plan.Blockers);
    }

    [Fact]
    public void An_accepted_change_blocks_no_recovery_to_a_time_before_the_acceptance()
    {
        Snapshot[] all = [Shop, After(Shop, 4), At(7, "shop") with { Facts = new() { AcceptedChange = Shop.Time } }];

        var (plan, used) = Recover(all, null, asOf: Zero.AddHours(5));

        Assert.Equal(("4", 0), (used, plan.Blockers.Count));
    }

    private static (RecoveryPlan Plan, string Used) Recover(Snapshot[] all, string? choice, DateTimeOffset? asOf = null)
    {
        var selector = SuspectOption.Apply(new(Zero.AddDays(1)) { Known = all, AsOf = asOf }, choice);
        var used = (
            from item in (string[])["shop", "wiki", "mail"]
            let snapshot = selector.Select(all.Where(one => one.Hostname == item), item).Snapshot
            where snapshot is not null
            select (item, snapshot)
        ).ToList();
        RecoveryPlan plan = new()
        {
            Scenario = "cluster",
            Title = "",
            Cluster = "",
            ClusterId = "",
        };
        return (
            SuspectOption.Check(plan, used, selector, isChosen: choice == SuspectOption.Newest),
            string.Concat(used.Select(one => one.snapshot.Id[0]))
        );
    }

    private static Snapshot At(int hour, string host) =>
        new()
        {
            Id = new((char)('0' + hour), 64),
            Time = Zero.AddHours(hour),
            Tree = default,
            Hostname = host,
            Paths = ["/srv"],
        };

    private static Snapshot After(Snapshot good, int hour) =>
        At(hour, good.Hostname) with
        {
            Facts = new() { Suspicion = new(good.Time, good.ShortId) },
        };
}
