using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class UsableMemberTests
{
    private static readonly CatalogFindings NoLocale = new() { Missing = [new("the locale de_DE", true)] };

    [Fact]
    public void A_stalled_primary_fails_over_to_its_synchronous_standby()
    {
        var next = Stalled(Running(), "a").Decided("db");

        Assert.Equal(
            (PlacementPhase.Releasing, ChangeKind.ResourceFailure, N("b")),
            (next.Phase, next.Kind, next.Target)
        );
    }

    [Fact]
    public void A_stalled_primary_stays_when_no_standby_would_do_better()
    {
        Scene[] scenes =
        [
            Stalled(Running(), "a", "b"),
            Stalled(Running(), "a", "c"), // b would wait for a standby.
            Stalled(Running(Blocking, "ab"), "a"),
            Stalled(Running(Asynchronous), "a"),
            Running().Report("a", report => report with { WritesBlocked = true, WritesStalled = true }),
        ];

        Assert.All(scenes, scene => Assert.Empty(scene.Changed()));
        Assert.Equal(N("b"), Stalled(Running(Continuing, "ab"), "a").Decided("db").Target);
    }

    [Fact]
    public void A_failover_prefers_the_standby_with_less_to_replay_and_the_one_that_lacks_nothing()
    {
        var both = Running().Record(record => record with { Synchronous = [Copy("b"), Copy("c")] }).Down("a");

        Assert.Equal("b", both.NextOwner());
        Assert.Equal("c", both.Report("b", report => report with { ReplayLsn = 0 }).NextOwner());
        Assert.Equal("c", both.Report("b", report => report with { Findings = NoLocale }).NextOwner());
    }

    [Fact]
    public void An_unfit_standby_is_better_than_no_primary_and_what_all_lack_makes_none_unfit()
    {
        var scene = Running().Report("b", report => report with { Findings = NoLocale });

        Assert.Equal("lacks the locale de_DE", scene.View.WhyUnfit(Db, N("b")));
        Assert.Equal("b", scene.Down("a").NextOwner());
        Assert.Null(scene.Report("a", report => report with { Findings = NoLocale }).View.WhyUnfit(Db, N("b")));
    }

    [Fact]
    public void A_switchover_is_refused_for_a_target_that_could_not_serve_at_once()
    {
        var feed = new LogicalSlot("feed", IsFailover: true);
        var withSlot = Running().Report("a", report => report with { Slots = [feed] });
        (Scene Scene, string Reason)[] cases =
        [
            (Running().Report("b", report => report with { ReplayLsn = 0 }), "must still replay"),
            (
                Running()
                    .Report("a", report =>
                        report with
                        {
                            Standbys = [.. report.Standbys.Select(link => link with { ReplayLsn = 0 })],
                        }
                    ),
                "must still replay"
            ),
            (Running().Report("b", report => report with { Findings = NoLocale }), "lacks"),
            (Stalled(Running(), "b"), "has a disk"),
            (Running(Blocking with { NeverPromote = [N("b")] }), "never-promote"),
            (withSlot, "logical slot feed"),
        ];

        Assert.All(cases, one => Assert.Contains(one.Reason, WhyNoMove(one.Scene), StringComparison.Ordinal));
        Assert.Null(WhyNoMove(withSlot.Report("b", report => report with { Slots = [feed] })));
    }

    [Fact]
    public void Only_force_promotes_a_member_that_is_never_promoted()
    {
        var scene = Running(Blocking with { Delayed = [N("b")] }).Down("a");

        Assert.Equal("is a delayed standby", scene.Judge("b").Refusal);
        Assert.Equal(PromotionKind.Forced, scene.Record(record => record with { Forced = Copy("b") }).Judge("b").Kind);
    }

    [Fact]
    public void Commits_never_wait_for_an_excluded_member_even_if_it_is_the_last()
    {
        ReplicationSpec[] specs =
        [
            Blocking with
            {
                NeverSynchronous = [N("b")],
            },
            Blocking with
            {
                NeverPromote = [N("b")],
            },
            Blocking with
            {
                Delayed = [N("b")],
            },
        ];
        var record = Running().View.ReplicationOf(Db)! with { Synchronous = [] };
        StandbyMember[] standbys = [new(N("b"), Copy("b").Id), new(N("c"), null)];

        Assert.All(specs, spec =>
            Assert.IsType<SynchronousStep.Settled>(
                SynchronousRules.Next(spec, record, new([N("c")], [Link("b")], End), standbys, null)
            )
        );
        Assert.All(specs, spec =>
            Assert.Equal(N("c"), Assert.Single(SynchronousRules.NamesAtPromotion(spec, record, standbys)))
        );
    }

    [Fact]
    public void A_primary_that_lowers_a_limit_restarts_in_place()
    {
        var scene = Running()
            .Report("a", report => report with { PendingRestart = ["max_connections"], LowersLimits = true });

        Assert.Equal(new RestartTurn(N("a"), RestartAction.RestartPrimary), RestartRules.Turn(scene.View, Db));
    }

    private static string? WhyNoMove(Scene scene) =>
        Xunit.Record.Exception(() => Planner.PlanMove(scene.View, scene.Seen, Db, N("b")))?.Message;

    private static Scene Stalled(Scene scene, params string[] nodes) =>
        nodes.Aggregate(scene, (before, node) => before.Report(node, report => report with { DiskStalled = true }));
}
