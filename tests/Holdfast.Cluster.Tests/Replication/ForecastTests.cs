using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class ForecastTests
{
    [Fact]
    public void What_if_promotes_only_the_recorded_standby()
    {
        var outcome = Lose(Running(), "a");
        Assert.Equal(N("b"), outcome.Placements[Db].Owner);
        Assert.Empty(outcome.WritesBlocked);
        Assert.Contains("--node c --force", Lose(Running(), "b", "a").Waiting[Db].Sentence);
    }

    [Fact]
    public void What_if_says_when_the_loss_of_the_last_standby_blocks_writes()
    {
        Assert.Empty(Lose(Running(), "b").WritesBlocked);
        Assert.Equal([Db], Lose(Running().Links(Link("b")), "b").WritesBlocked);
        Assert.Equal([Db], Lose(Running(members: "ab"), "a").WritesBlocked);
        Assert.Empty(Lose(Running(Continuing, "ab"), "b").WritesBlocked);
    }

    [Fact]
    public void The_members_whose_failure_would_block_writes_are_found()
    {
        static string Risks(Scene scene) => string.Concat(WriteRisks.Find(scene.View, scene.Seen)[Db]);

        Assert.Equal("ab", Risks(Running().Links(Link("b"))));
        Assert.Equal("", Risks(Running()));
        Assert.Equal("", Risks(Running().Links()));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_member_can_be_rebooted_unless_writes_would_block(string node)
    {
        Assert.True(Reboot(Running(), node).Yes);
        Assert.Contains("writes would block", Assert.Single(Reboot(Running(members: "ab"), node).Stay).Value.Sentence);
        var alone = Reboot(Running(Continuing, "ab"), node);
        Assert.True(alone.Yes);
        Assert.Equal(Db, Assert.Single(alone.LosesRedundancy));
    }

    [Fact]
    public void A_primary_whose_standbys_lag_cannot_be_rebooted()
    {
        var scene = Running(Asynchronous);
        Assert.Equal((Db, N("c")), Assert.Single(Reboot(scene.Links(Link("b", 20 << 20), Link("c")), "a").Moves));
        Assert.False(Reboot(scene.Links(Link("b", 20 << 20)), "a").Yes);
    }

    [Fact]
    public void Explain_tells_what_the_loss_of_the_primary_and_of_the_synchronous_standby_would_mean()
    {
        Assert.Contains("If a fails, b takes over with every acknowledged commit.", Explain(Running()));
        Assert.Contains("c replaces it. If a also fails before then, the role waits", Explain(Running()));
        Assert.Contains("b fails, writes block", Explain(Running(members: "ab")));
        Assert.Contains("the role waits for it", Explain(Running().Record(record => record with { Synchronous = [] })));
        Assert.Contains("loses 2.0 KiB of WAL", Explain(Running(Asynchronous, "ab").Standby("b", lag: 2048)));
    }

    private static WhatIfOutcome Lose(Scene scene, params string[] nodes) =>
        WhatIf.NodesLost(scene.View, scene.Seen, [.. nodes.Select(N)]);

    private static RebootOutlook Reboot(Scene scene, string node) => WhatIf.Reboot(scene.View, scene.Seen, N(node));

    private static string Explain(Scene scene) =>
        string.Join(' ', Planner.Explain(scene.View, scene.Seen, Db).WouldChange);
}
