using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Voting;

namespace Holdfast.Cluster.Tests.Voting;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class VoterPlannerTests
{
    private const int Overdue = 30;

    [Theory]
    [InlineData("a", "b", "auto", "ab")]
    [InlineData("a", "bcd", "auto", "abc")]
    [InlineData("abc", "de", "auto", "abcde")]
    [InlineData("abc", "defg", "auto", "abcde")]
    [InlineData("abcd", "", "auto", "abc")]
    [InlineData("abcde", "", "3", "abc")]
    [InlineData("abc", "def", "7", "abcde")]
    [InlineData("abc", "defg", "7", "abcdefg")]
    public void The_number_follows_the_nodes_and_the_setting(string voters, string others, string count, string after)
    {
        var scene = new VotingScene(voters, others).Set(all => all with { Voters = all.Voters!.Change(count, null) });

        Assert.Equal(after, scene.Settle().Voters);
    }

    [Theory]
    [InlineData("4", null)]
    [InlineData("1", null)]
    [InlineData(null, 59.0)]
    [InlineData(null, double.NaN)]
    public void An_invalid_setting_is_refused(string? count, double? seconds) =>
        Assert.Equal(
            "voters.invalid",
            Assert.Throws<HoldfastException>(() => VoterPolicy.Default.Change(count, seconds)).Code
        );

    [Fact]
    public void Three_voters_do_not_become_four() => Assert.Null(new VotingScene("abc", "de").Down("e").Next());

    [Fact]
    public void A_failure_does_not_lower_the_number() => Assert.Null(new VotingScene("abcde").Down("de").Next(Overdue));

    [Fact]
    public void An_excluded_node_neither_counts_nor_votes()
    {
        Assert.Equal("abc", new VotingScene("abc", "de").Exclude("e").Settle().Voters);
        Assert.Equal("bcd", new VotingScene("abc", "d").Exclude("a").Settle().Voters);
    }

    [Fact]
    public void An_excluded_voter_stays_while_nobody_can_replace_it()
    {
        var scene = new VotingScene("abc").Exclude("a").Settle();

        Assert.Equal("abc", scene.Voters);
        Assert.Contains("votes until another node takes over", scene.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_witness_gets_a_vote_before_a_member() =>
        Assert.Equal(
            "abw",
            new VotingScene("abc", "w").Change("w", node => node with { Kind = NodeKind.Witness }).Settle().Voters
        );

    [Fact]
    public void A_client_never_votes() =>
        Assert.Null(new VotingScene("ab", "c").Change("c", node => node with { Kind = NodeKind.Client }).Next());

    [Fact]
    public void An_upgraded_cluster_keeps_its_number_and_is_told_about_five()
    {
        var scene = new VotingScene("abc", "de").Set(settings => settings with { Voters = null }).Settle();

        Assert.Equal(("abc", 3), (scene.Voters, scene.View.Settings!.Voters!.Count));
        Assert.Contains("holdfast cluster voters auto", scene.Warnings, StringComparison.Ordinal);
        Assert.Empty(scene.Set(settings => settings with { Voters = settings.Voters!.Change("3", null) }).Warnings);
    }

    [Fact]
    public void No_vote_moves_before_the_upgrade_is_finished()
    {
        var scene = new VotingScene("ab", "c").Set(settings => settings with { Format = 4, Voters = null });

        Assert.Null(scene.Next());
        Assert.Contains("cluster upgrade --finish", scene.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failed_voter_is_replaced_only_after_the_stated_time()
    {
        Assert.Null(new VotingScene("abc", "d").Down("a").Next(Overdue - 1));
        Assert.Equal("bcd", new VotingScene("abc", "d").Down("a").Settle(Overdue).Voters);
        Assert.Equal("bcd", new VotingScene("abc", "d").Broken("a").Settle(Overdue).Voters);
    }

    [Fact]
    public void Maintenance_keeps_a_vote_but_a_shutdown_does_not()
    {
        static VotingScene Away() => new VotingScene("abc", "d").Down("a");

        Assert.Null(Away().Change("a", node => node with { Intent = NodeIntent.Draining }).Next(Overdue));
        Assert.Null(Away().Set(settings => settings with { Stopped = true }).Next(Overdue));
        Assert.NotNull(
            Away().Change("a", node => node with { Intent = NodeIntent.Draining, ShuttingDown = true }).Next(Overdue)
        );
    }

    [Fact]
    public void A_leaving_voter_keeps_its_vote_until_its_successor_works()
    {
        Assert.Equal(new VoterStep.Offer(new("d"), new("a")), new VotingScene("abc", "d").Next(leaving: "a"));

        var promoted = new VotingScene("abcd").Change("d", node => node with { VoteOffer = new(new("a")) });
        Assert.Equal(new VoterStep.Finish(new("d"), new("a")), promoted.Next());
        Assert.Equal(new VoterStep.Finish(new("d"), null), promoted.Broken("d").Next());
    }

    [Fact]
    public void A_learner_blocks_other_changes_until_it_is_given_up()
    {
        var scene = new VotingScene("abc", "de")
            .Change("d", node => node with { VoteOffer = new() })
            .WithMember("d", true);

        Assert.Null(scene.Next(minutes: 4));
        Assert.NotNull(Assert.IsType<VoterStep.Release>(scene.Next(minutes: 5)).Problem);
        Assert.Null(Assert.IsType<VoterStep.Release>(scene.Down("d").Next()).Problem);
    }

    [Fact]
    public void A_revoked_member_that_the_quorum_needs_goes_only_after_a_spare_votes()
    {
        var stuck = new VotingScene("abc").Down("c").Evict("b");
        Assert.Null(stuck.Next());
        Assert.Contains("can still read and change the cluster store", stuck.Warnings, StringComparison.Ordinal);

        var scene = new VotingScene("abc", "d").Down("c").Evict("b").Settle();
        Assert.Equal("acd", string.Concat(scene.View.ObservedVoters!.Members.Select(member => member.Node).Order()));
    }

    [Theory]
    [InlineData("abc", "", "", true)]
    [InlineData("ab", "", "", true)]
    [InlineData("abc", "a", "", true)]
    [InlineData("a", "", "", false)]
    [InlineData("abc", "b", "", false)]
    [InlineData("abc", "", "b", false)]
    [InlineData("abcde", "bc", "", false)]
    public void A_voter_is_removable_only_if_a_majority_remains(string voters, string down, string broken, bool allowed)
    {
        var view = new VotingScene(voters, "z").Down(down).Broken(broken).View;

        var refusal = Record.Exception(() => VoterAdvice.RequireRemovable(view, new("a"), Scene.Noon));

        Assert.Equal(allowed ? null : "node.needed-for-quorum", (refusal as HoldfastException)?.Code);
    }

    [Fact]
    public void The_advice_fits_the_nodes_that_are_there()
    {
        Assert.Empty(new VotingScene("a").Warnings);
        Assert.Empty(new VotingScene("abcde").Down("a").Warnings);
        Assert.Contains("Add a third node", new VotingScene("ab").Warnings);
        Assert.Contains("one voter", new VotingScene("a", "b").Exclude("b").Warnings);
        Assert.Contains("node set c vote=none", new VotingScene("ab", "c").Exclude("c").Warnings);
        Assert.Contains("Bring node c back online", new VotingScene("ab", "c").Down("c").Warnings);
        Assert.Contains(
            "passes its vote to d now; otherwise that happens after 30 minutes",
            new VotingScene("abc", "d").Down("a").Warnings
        );
    }

    [Fact]
    public void Every_small_cluster_settles_without_losing_quorum_or_tolerance()
    {
        const string All = "abcdef";
        var cases =
            from voters in Enumerable.Range(1, All.Length)
            from down in Enumerable.Range(0, 1 << All.Length)
            from excluded in (string[])["", "a", "f", "ab"]
            select new VotingScene(All[..voters], All[voters..])
                .Down(string.Concat(All.Where((_, index) => ((down >> index) & 1) == 1)))
                .Exclude(excluded);
        foreach (var scene in cases.Where(scene => StoreQuorum.Of(scene.View).Holds))
        {
            var before = StoreQuorum.Of(scene.View).Spare;

            var after = StoreQuorum.Of(scene.Settle(Overdue).View);

            Assert.True(after.Spare >= Math.Min(before, 1), $"{scene.Voters}: {after}");
        }
    }
}
