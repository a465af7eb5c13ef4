using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using static Holdfast.Agent.Tests.Resources.Postgres.Members.MemberCluster;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class MemberNewsTests
{
    [Fact]
    public async Task Positions_under_a_serving_primary_wake_nobody_but_a_new_state_does()
    {
        await using var cluster = new MemberCluster();

        Assert.False(await cluster.IsNewsAsync(() => cluster.Report(A, MemberState.Primary, lsn: 9000)));
        Assert.False(await cluster.IsNewsAsync(() => cluster.Report(C, MemberState.Standby, lsn: 9000)));
        Assert.True(await cluster.IsNewsAsync(() => cluster.Report(C, MemberState.Standby, timeline: 3)));
        Assert.True(await cluster.IsNewsAsync(() => cluster.Report(C, MemberState.Failed, timeline: 3)));
    }

    [Fact]
    public async Task Positions_between_two_primaries_are_news()
    {
        await using var cluster = new MemberCluster();
        cluster.Place(Role, A, 1, PlacementPhase.Releasing);

        Assert.True(await cluster.IsNewsAsync(() => cluster.Report(C, MemberState.Standby, lsn: 9000)));
    }

    [Fact]
    public async Task The_first_report_of_a_restarted_member_is_news_even_if_it_is_the_same()
    {
        await using var cluster = new MemberCluster();
        cluster.Place(Role.On(C), C, 2);

        Assert.True(await cluster.IsNewsAsync(() => cluster.Report(C, MemberState.Standby)));
    }
}
