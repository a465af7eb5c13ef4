using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

/// <summary>What a large cluster asks of the planner.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ManyTests
{
    [Fact]
    public void A_plan_is_no_longer_than_one_commit_and_the_rest_comes_with_the_next()
    {
        var scene = Enumerable.Range(0, 250).Aggregate(Of("a", "b", "c"), (s, n) => s.Role($"r{n:000}"));
        var later = scene.Role("last", s => s with { StartTier = 1 });

        Assert.Equal(100, later.Plan().Steps.Length);
        Assert.Equal([100, 200, 250], Enumerable.Range(1, 3).Select(commits => Enumerable.Range(0, commits).Aggregate(later, (s, _) => s.Planned()).View.Placements.Count));
        Assert.Equal(251, WhatIf.NodesLost(later.View, later.Seen, N("b")).Placements.Count);
    }

    [Fact]
    public void Nothing_makes_a_plan_longer_than_one_commit()
    {
        var many = Enumerable.Range(0, 250).Select(n => $"r{n:000}").ToList();
        var online = many.Aggregate(Of("a", "b", "c"), (s, role) => s.Role(role).OnlineOn(role, "a"));
        var maintained = many.Aggregate(online, (s, role) => s.Role(role, r => r with { Maintenance = Maintenance.Begin(Noon, TimeSpan.FromHours(1), null) }));

        foreach (var scene in new[]
        {
            online.Node("a", NodeIntent.Draining),
            many.Aggregate(online, (s, role) => s.Role(role, r => r with { Desired = DesiredState.Offline })),
            many.Aggregate(online, (s, role) => s.Role(role, r => r with { Deleting = true }).Released(role)),
            many.Aggregate(online, (s, role) => s.Says(role, OnlineState.Failed, givenUp: true)),
            maintained.After(TimeSpan.FromHours(2), "a", "b", "c"),
        })
        {
            Assert.InRange(scene.Plan().Steps.Length, 100, 101);
        }
    }

    [Fact]
    public void Renewals_ask_for_no_new_plan_while_a_role_waits_for_something_else()
    {
        var failed = Of("a", "b").Role("db").OnlineOn("db", "a").Place("db", p => p with { Phase = PlacementPhase.Failed });

        Assert.NotEmpty(failed.Plan().Waiting);
        Assert.True(failed.Plan().IsSettled);
        Assert.False(failed.Role("web").Plan().IsSettled); // There is something to do.
        Assert.False(failed.After(Duration / 2, "a").Plan().IsSettled); // A renewal of b would tell that it can take roles again.
    }

    [Fact]
    public void A_decision_remembers_the_best_of_many_candidates_and_how_many_more_there_were()
    {
        var evidence = Of([.. Enumerable.Range(10, 20).Select(n => $"n{n}")]).Role("web").Decided("web").History[0].Because.Evidence;

        Assert.Equal(8, evidence.Length);
        Assert.Equal("13 other nodes, 13 of them eligible", evidence[^1]);
    }
}
