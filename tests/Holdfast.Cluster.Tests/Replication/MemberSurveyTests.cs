using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class MemberSurveyTests
{
    [Fact]
    public void The_first_primary_is_chosen_once_every_member_has_reported_an_empty_directory()
    {
        var scene = Declared(Blocking).Empty("a").Empty("b");

        Assert.Equal("members-starting", scene.WaitingOf("db").Rule);
        Assert.Contains("until c reports", scene.Down("c").WaitingOf("db").Sentence);
        Assert.Equal("a", scene.Empty("c").NextOwner());
        Assert.Equal("b", Declared(Blocking with { Adopt = N("b") }).Empty("a").Empty("b").Empty("c").NextOwner());
    }

    [Fact]
    public void A_first_owner_that_died_before_its_claim_is_waited_for_and_keeps_its_database()
    {
        var scene = Declared(Blocking).Empty("a").Empty("b").Empty("c").OwnedBy("db", "c").Down("c");

        Assert.Equal("no-safe-copy", scene.WaitingOf("db").Rule);
        var back = scene.Lease("c", lease => lease with { State = Cluster.Leases.LeaseState.Live, Incarnation = 2 });
        Assert.Equal("c", back.Observed("c").Planned().Standby("c", timeline: 1).NextOwner());
    }

    [Fact]
    public void A_role_declared_over_old_directories_takes_the_latest_timeline_and_creates_nothing()
    {
        var scene = Declared(Blocking)
            .AfterDeleting(Running().Record(record => record with { Primary = Copy("c") }))
            .Empty("a")
            .Standby("b", timeline: 2)
            .Standby("c", lag: 500, timeline: 3);

        Assert.Equal("c", scene.NextOwner());
        Assert.Contains("existing copy", PromotionRules.WhyNotCreate(scene.View, Db, N("a")));
        Assert.Equal("no-safe-copy", scene.Down("c").WaitingOf("db").Rule);
    }

    [Fact]
    public void Different_databases_wait_for_the_administrator_to_choose()
    {
        var scene = Declared(Blocking)
            .Empty("a")
            .Standby("b")
            .Standby("c")
            .Report("c", report => report with { SystemId = "other" });

        Assert.Contains("different database", scene.WaitingOf("db").Sentence);
        Assert.Equal("c", scene.Record(_ => PromotionRules.Force(scene.View, Db, N("c"))).NextOwner());
    }

    [Fact]
    public void An_old_directory_is_not_mistaken_for_the_database_to_adopt_or_restore()
    {
        foreach (var spec in new[] { Blocking with { Adopt = N("a") }, Blocking with { IsRestored = true } })
            Assert.Contains("earlier role", Declared(spec).Empty("a").Standby("b").Empty("c").WaitingOf("db").Sentence);
    }

    [Fact]
    public void A_record_from_before_a_store_recovery_proves_nothing_until_all_members_have_reported()
    {
        var scene = Recovered(Running().Record(record => record with { Forced = Copy("b"), ForcedInGeneration = 1 }))
            .Standby("a", lag: 9)
            .Standby("b", lag: 9);

        Assert.Equal("c", scene.NextOwner());
        var partial = scene.Down("c");
        Assert.Contains("before the cluster store was restored", partial.WaitingOf("db").Sentence);
        Assert.Equal("b", partial.Record(_ => PromotionRules.Force(partial.View, Db, N("b"))).NextOwner());
    }

    [Fact]
    public void A_member_on_a_later_timeline_makes_the_record_stale()
    {
        var scene = Running().Released("db").Standby("a").Standby("c", lag: 500, timeline: 7);

        Assert.Equal("c", scene.NextOwner());
        var claim = PromotionRules.Claim(
            scene.View,
            Db,
            scene.View.CopyOn(Db, N("c"))!,
            scene.Judge("c").Kind!.Value,
            new(1, 2),
            Noon
        );
        Assert.Equal(8, claim.Timeline);
        Assert.Empty(claim.Synchronous);
    }

    [Fact]
    public void A_standby_that_was_promoted_by_hand_is_never_chosen_and_its_timeline_is_skipped()
    {
        var unexplained = Running().Standby("c", timeline: 3);
        var scene = unexplained.Record(record => record.Discard(Copy("c"), 3));

        Assert.Contains("but c is on timeline 3", unexplained.Down("a").Released("db").WaitingOf("db").Sentence);
        Assert.Equal(PromotionKind.Failover, scene.Judge("b").Kind);
        Assert.Equal("b", scene.Down("a").Released("db").NextOwner());
        Assert.Equal("was promoted by hand", scene.Judge("c").Refusal);
        Assert.Equal("was promoted by hand", Recovered(scene).Judge("c").Refusal);

        var cloned = scene.Empty("c").View;
        var claim = PromotionRules.Claim(
            cloned,
            Db,
            cloned.CopyOn(Db, N("b"))!,
            PromotionKind.Failover,
            new(1, 2),
            Noon
        );
        Assert.Equal(4, claim.Timeline);

        // The store has forgotten that the copy was forced afterwards.
        var rolledBack = scene.Standby("c", timeline: 4).View;
        Assert.True(PromotionRules.IsStale(rolledBack, Db, rolledBack.ReplicationOf(Db)!));
    }

    private static Scene Recovered(Scene scene) =>
        (scene with { View = scene.View with { Settings = scene.View.Settings! with { Generation = 2 } } }).Released(
            "db"
        );
}
