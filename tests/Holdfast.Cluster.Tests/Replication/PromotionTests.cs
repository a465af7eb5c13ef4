using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class PromotionTests
{
    [Fact] // Replication rule 1.
    public void Only_the_recorded_standby_is_promoted_and_only_after_the_lease_has_ended()
    {
        var scene = Running().Standby("b", lag: 500).Role("db", role => role with { PreferredOwners = [N("c")] });

        scene.AfterMilliseconds(600, "b", "c").StaysAsItIs("db");
        var step = Assert.Single(scene.Lost("a").Plan().Steps.OfType<PlanStep.Place>());
        Assert.Equal(N("b"), step.Next.Owner);
        Assert.Equal(scene.View.Replications[Db].Revision, step.JudgedReplication);
    }

    [Fact]
    public void Without_a_safe_copy_the_role_waits_and_says_what_force_would_lose()
    {
        var scene = Running().Standby("c", lag: 3 << 20).Down("a", "b");

        Assert.Equal(
            "db has no primary, because no copy that is known to hold every commit is available: "
                + "a is down: its lease ended; b is down: its lease ended. Promoting c would lose 3.0 MiB of WAL and anything "
                + "that a committed after 2026-03-01 12:00:00Z: holdfast database promote db --node c --force",
            scene.WaitingOf("db").Sentence
        );

        var forced = scene.Record(_ => PromotionRules.Force(scene.View, Db, N("c")));
        Assert.Equal("c", forced.NextOwner());
        var claim = PromotionRules.Claim(
            forced.View,
            Db,
            forced.View.CopyOn(Db, N("c"))!,
            forced.Judge("c").Kind!.Value,
            new(1, 2),
            Noon
        );
        Assert.Equal((PromotionKind.Forced, 3 << 20), (claim.Promotions[0].Kind, claim.Promotions[0].LostBytes));
        Assert.Empty(claim.Synchronous);
        Assert.Null(claim.Forced);
    }

    [Fact]
    public void Force_is_refused_beside_a_primary_and_without_a_copy()
    {
        Assert.Equal(
            "database.has-primary",
            Assert.Throws<HoldfastException>(() => PromotionRules.Force(Running().View, Db, N("c"))).Code
        );
        Assert.Equal(
            "database.no-copy",
            Assert
                .Throws<HoldfastException>(() => PromotionRules.Force(Running().Down("a").Empty("c").View, Db, N("c")))
                .Code
        );
    }

    [Fact] // Replication rule 5.
    public void A_primary_that_continued_alone_has_no_automatic_failover() =>
        Assert.Equal(
            "no-safe-copy",
            Running(Continuing).Record(record => record with { Synchronous = [] }).Down("a").WaitingOf("db").Rule
        );

    [Fact] // Replication rule 13.
    public void Another_database_directory_or_timeline_is_refused_whatever_its_position()
    {
        var scene = Running().Down("a");
        Assert.Contains(
            "another database",
            scene.Report("b", report => report with { SystemId = "other" }).Judge("b").Refusal
        );
        Assert.Contains(
            "not a recorded",
            scene.Report("b", report => report with { CopyId = "new" }).Judge("b").Refusal
        );
        Assert.Contains(
            "cloned again",
            scene.Record(record => record with { Discarded = [Copy("b")] }).Judge("b").Refusal
        );
        Assert.Contains(
            "timeline 1",
            Running(Asynchronous).Down("a").Standby("b", lag: -500, timeline: 1).Judge("b").Refusal
        );
    }

    [Fact]
    public void A_copy_that_was_rolled_back_is_refused_but_an_old_report_delays_nothing()
    {
        var scene = Running().Standby("b", lag: 500).Record(record => record with { FloorLsn = End }).Down("a");

        Assert.Contains("has lost WAL", scene.Judge("b").Refusal);
        Assert.Equal("b", scene.NextOwner());
        Assert.Equal("no-safe-copy", scene.OnlineOn("db@b", "b").Standby("b", lag: 500).WaitingOf("db").Rule);

        var behindItsStandby = Running().Standby("a", lag: 500).Report("c", report => report with { ReplayLsn = End });
        Assert.Contains("has lost WAL", behindItsStandby.Judge("a").Refusal);
    }

    [Fact]
    public void An_asynchronous_failover_takes_the_most_advanced_standby_within_the_maximum_lag()
    {
        var scene = Running(Asynchronous).Role("db", role => role with { PreferredOwners = [N("b")] }).Down("a");

        Assert.Equal("c", scene.Standby("b", lag: 900).Standby("c", lag: 800).NextOwner());
        Assert.Equal(
            "no-safe-copy",
            scene.Standby("b", lag: 17 << 20).Standby("c", lag: 18 << 20).WaitingOf("db").Rule
        );
    }

    [Fact]
    public void An_asynchronous_failover_waits_for_a_primary_that_is_already_starting_again()
    {
        var scene = Running(Asynchronous).Lease("a", lease => lease with { Incarnation = 2 }).Observed("a");

        Assert.Equal("members-starting", scene.WaitingOf("db").Rule);
        Assert.Equal("a", scene.Planned().Standby("a").NextOwner());
    }

    [Fact] // Replication rule 14.
    public void A_move_goes_only_to_a_standby_that_has_the_shutdown_record()
    {
        var scene = Running(Asynchronous);
        var moving = scene.Committed(Planner.PlanMove(scene.View, scene.Seen, Db, N("c")));

        Assert.Equal("c", moving.StoppedCleanly("b", "c").NextOwner());
        Assert.Equal("a", moving.StoppedCleanly().NextOwner());
        Assert.Equal("a", moving.Released("db").NextOwner());
        Assert.Equal("no-safe-copy", moving.StoppedCleanly().Down("a").WaitingOf("db").Rule);
    }

    [Fact]
    public void A_standby_that_lags_or_does_not_stream_is_no_target_of_a_move_or_failback()
    {
        var scene = Running()
            .Role("db", role => role with { PreferredOwners = [N("c")], Failback = new(FailbackPolicy.AtOnce) });
        var lagging = scene.Links(Link("b"), Link("c", 20 << 20));

        Assert.Equal(N("c"), scene.Decided("db").Target);
        lagging.StaysAsItIs("db");
        scene.Links(Link("b")).StaysAsItIs("db");
        var refusal = Assert.Throws<HoldfastException>(() => Planner.PlanMove(lagging.View, lagging.Seen, Db, N("c")));
        Assert.Equal("c cannot run db: it is 20.0 MiB behind, more than max-lag (16.0 MiB).", refusal.Message);
    }

    [Fact]
    public void A_failed_primary_is_retried_only_when_no_standby_can_take_over()
    {
        static string? After(ReplicationSpec spec, params string[] down) =>
            Running(spec).Down(down).Says("db", OnlineState.Failed, givenUp: true).Planned().Released("db").NextOwner();

        Assert.Equal("b", After(Blocking));
        Assert.Equal("b", After(Asynchronous));
        Assert.Equal("a", After(Blocking, "b"));
    }

    [Fact]
    public void Each_claim_takes_a_new_timeline_and_keeps_the_other_synchronous_standbys()
    {
        var scene = Running()
            .Record(record => record with { Timeline = 5, Synchronous = [Copy("b"), Copy("c")] })
            .StoppedCleanly("b");

        var claim = PromotionRules.Claim(
            scene.View,
            Db,
            scene.View.CopyOn(Db, N("b"))!,
            PromotionKind.Switchover,
            new(1, 2),
            Noon
        );

        Assert.Equal((Copy("b"), 6, null), (claim.Primary, claim.Timeline, claim.CleanStop));
        Assert.Equal(Copy("c"), Assert.Single(claim.Synchronous));
    }
}
