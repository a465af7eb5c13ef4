using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Jobs;

/// <summary>A job that goes with a role works while that is online beside it, and is never what the role waits for.</summary>
[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class JobCompanyTests
{
    private static readonly Scene BesideFilms = Of("a", "b").Role("films").OnlineOn("films", "a").Job("nightly", s => s with { Affinity = [new(R("films"))] }).OnlineOn("nightly", "a");

    [Fact]
    public void It_works_beside_a_role_that_is_online_and_needs_nobody_when_it_goes_with_nobody()
    {
        Assert.Null(JobCompany.Find(BesideFilms.View, R("nightly"), N("a")));
        Assert.Null(JobCompany.Find(Of("a").Job("nightly").View, R("nightly"), N("a")));
        Assert.Null(JobCompany.Find(BesideFilms.Job("nightly", s => s with { Affinity = [new(R("other"), Required: false)] }).View, R("nightly"), N("a")));
    }

    [Theory]
    [InlineData(OnlineState.Starting)] // A disk may be checked for an hour before it is mounted.
    [InlineData(OnlineState.Failed)]
    public void While_the_role_is_not_online_no_run_begins_and_one_at_work_goes_on(OnlineState state)
    {
        var obstacle = JobCompany.Find(BesideFilms.Says("films", state).View, R("nightly"), N("a"))!;

        Assert.Equal("colocated role films is not online on a", obstacle.Sentence);
        Assert.False(obstacle.EndsWork);
    }

    [Fact]
    public void What_was_said_of_an_earlier_stay_of_the_role_says_nothing() =>
        Assert.False(JobCompany.Find(BesideFilms.OwnedBy("films", "a").View, R("nightly"), N("a"))!.EndsWork);

    [Fact]
    public void A_run_at_work_ends_when_the_role_is_stopped_fails_or_is_drained_away()
    {
        foreach (var scene in (Scene[])
        [
            BesideFilms.Role("films", s => s with { Desired = DesiredState.Offline }),
            BesideFilms.Says("films", OnlineState.Failed, givenUp: true),
            BesideFilms.Node("a", Cluster.Nodes.NodeIntent.Draining),
            BesideFilms.Role("films", s => s with { PossibleOwners = [N("b")] }),
        ])
        {
            var leaving = scene.Planned();

            Assert.Equal(PlacementPhase.Releasing, leaving.PlacementOf("films").Phase);
            Assert.True(JobCompany.Find(leaving.View, R("nightly"), N("a"))!.EndsWork);
            Assert.True(JobCompany.Find(leaving.Released("films").View, R("nightly"), N("a"))!.EndsWork);
        }
    }

    [Fact]
    public void Where_the_role_is_not_or_not_any_more_nothing_works()
    {
        Assert.True(JobCompany.Find(BesideFilms.OnlineOn("films", "b").View, R("nightly"), N("a"))!.EndsWork);
        Assert.Equal("colocated role films does not exist", JobCompany.Find(Of("a").Job("nightly", s => s with { Affinity = [new(R("films"))] }).View, R("nightly"), N("a"))!.Sentence);
    }

    [Fact]
    public void A_drain_takes_the_job_off_the_node_also_when_its_role_is_nowhere_and_it_comes_back_with_that()
    {
        var drained = BesideFilms.Role("films", s => s with { Desired = DesiredState.Offline }).Planned().Released("films").Node("a", Cluster.Nodes.NodeIntent.Draining);

        Assert.Equal(PlacementPhase.Releasing, drained.Decided("nightly").Phase);
        var waiting = drained.Planned().Released("nightly");
        Assert.Contains(waiting.WaitingOf("nightly").Evidence, fact => fact == "b is not eligible until films has an owner (affinity)");
        Assert.Equal(N("b"), waiting.OnlineOn("films", "b").Role("films", s => s with { Desired = DesiredState.Online }).Decided("nightly").Owner);
    }
}
