using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class JobFailbackTests
{
    private static readonly Scene Cluster = Of("a", "b")
        .Job("nightly", job => job with { PreferredOwners = [N("a")], Failback = new(FailbackPolicy.WhenIdle) });

    [Fact]
    public void A_job_returns_between_runs_unless_a_run_begins_first()
    {
        var away = Cluster.OnlineOn("nightly", "b", ChangeKind.NodeLost);

        var step = Assert.Single(away.Plan().Steps.OfType<PlanStep.Place>());

        Assert.Equal((ChangeKind.Failback, N("a"), 0), (step.Next.Kind, step.Next.Target!.Value, step.JudgedLedger));
        away.Working("nightly").StaysAsItIs("nightly");
    }

    [Fact]
    public void A_job_that_was_moved_by_hand_stays() =>
        Cluster.OnlineOn("nightly", "b", ChangeKind.PlannedMove).StaysAsItIs("nightly");

    [Fact]
    public void A_job_returns_when_the_scheduler_that_it_left_is_started_again()
    {
        var away = Cluster.OnlineOn("nightly", "a").SchedulerStopped("a").Planned().Released("nightly").Planned();
        away = away.Says("nightly", OnlineState.Online);
        away.StaysAsItIs("nightly");

        var started = away with { View = away.View with { StoppedSchedulers = Cluster.View.StoppedSchedulers } };

        Assert.Equal(ChangeKind.Failback, started.Decided("nightly").Kind);
    }
}
