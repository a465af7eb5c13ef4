using System.Text;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Holdfast.Management.Alerts;
using Holdfast.Management.Databases;
using Holdfast.Management.Tests.Alerts;
using static Holdfast.Management.Tests.Databases.SampleDatabase;

namespace Holdfast.Management.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DatabaseSignalsTests
{
    private static readonly ReplicatedDatabase Alone = Healthy with
    {
        Health = DatabaseHealth.Degraded,
        CanFailOver = false,
        Members = [Member("a", "primary"), Member("b", "down")],
    };

    private static readonly ReplicatedDatabase Blocked = Alone with
    {
        Health = DatabaseHealth.Blocked,
        AcceptsWrites = false,
        WritesBlocked = true,
    };

    private static readonly ReplicatedDatabase Unknown = WithoutPrimary with
    {
        Health = DatabaseHealth.Unknown,
        Members = [Member("a", "unknown"), Member("b", "unknown"), Member("c", "unknown")],
    };

    private readonly AlertWorld _world = new() { Settings = new(DefaultAlertRules.All, ["admins"], []) };

    private IEnumerable<Alert> Open => _world.State.Alerts.Values.Where(alert => alert.Status == AlertStatus.Open);

    private string OpenRules => string.Join(' ', Open.Select(alert => alert.Rule).Order(StringComparer.Ordinal));

    [Fact]
    public void A_normal_failover_notifies_nobody()
    {
        Observe(WithoutPrimary, minutes: 0.75);
        Observe(Blocked, minutes: 0.25);
        Observe(Alone, minutes: 1);
        Observe(Degraded(Member("c", "rewinding")), minutes: 2);
        Observe(Healthy with { Promotions = [Promotion(PromotionKind.Failover, 3, lost: 512)] }, minutes: 10);

        Assert.Empty(_world.Told);
    }

    [Fact]
    public void An_outage_is_reported_until_writes_are_accepted()
    {
        Observe(WithoutPrimary, minutes: 1);
        Assert.Equal("database-no-primary", OpenRules);

        Observe(Blocked, minutes: 1);
        Assert.Equal("database-writes-blocked", OpenRules);

        Observe(Healthy, minutes: 0);
        Assert.Empty(Open);
    }

    [Fact]
    public void A_primary_that_continues_alone_is_reported()
    {
        Observe(Alone, minutes: 2);

        Assert.Equal("database-no-failover", OpenRules);
        Assert.Equal("Database orders accepts writes on a without a standby.", Assert.Single(Open).Signal.Sentence);
    }

    [Theory]
    [InlineData("down", "is down")]
    [InlineData("failed", "has failed")]
    [InlineData("standby", "is not streaming")]
    public void A_member_that_does_not_replicate_is_reported(string state, string text)
    {
        Observe(Degraded(Member("c", state)), minutes: 5);

        var signal = Assert.Single(Open).Signal;
        Assert.Equal(
            ("postgresql:orders@c", $"Member c of database orders {text}."),
            (signal.Subject, signal.Sentence)
        );
        Assert.Contains("node:c", signal.Related.ToList());
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "database-member-lag")]
    public void Lag_is_reported_beyond_max_lag(long excess, string rules)
    {
        Observe(Degraded(Standby("c", Healthy.MaxLagBytes + excess)), minutes: 5);

        Assert.Equal(rules, OpenRules);
    }

    [Fact]
    public void Open_alerts_outlast_a_switchover_and_a_loss_of_quorum()
    {
        var ailing = Alone with { Members = [Member("a", "primary"), Member("b", "standby"), Standby("c", 1 << 30)] };
        Observe(ailing, minutes: 5);
        Assert.Equal("database-member-down database-member-lag database-no-failover", OpenRules);

        Observe(WithoutPrimary, minutes: 0.5);
        Observe(Unknown, minutes: 10);
        Observe(ailing, minutes: 5);

        Assert.Equal(Enumerable.Repeat("opened→admins", 3), _world.Told);
    }

    [Fact]
    public void A_stopped_database_and_a_first_restore_are_no_outage()
    {
        Observe(WithoutPrimary with { Health = DatabaseHealth.Stopped }, minutes: 60);
        Assert.Empty(Open);

        Observe(WithoutPrimary with { Timeline = null, Members = [Member("a", "initializing")] }, minutes: 2);
        Assert.Empty(Open);
    }

    [Fact]
    public void Each_promotion_that_may_have_lost_commits_is_reported_for_a_day()
    {
        var database = Healthy with
        {
            Promotions =
            [
                Promotion(PromotionKind.Forced, 4, 2048),
                Promotion(PromotionKind.AsynchronousFailover, 3, 0),
            ],
        };

        Observe(database, minutes: 24 * 60);
        Assert.Equal("database-data-loss database-data-loss", OpenRules);

        Observe(database, minutes: 0);
        Assert.Empty(Open);
    }

    [Fact]
    public void Each_directory_of_diverged_WAL_is_reported_until_it_is_deleted()
    {
        var wal = new DivergedWalInfo("/srv/diverged", 4096, 1, "0/3000148", _world.Now);

        Observe(Degraded(Standby("c") with { DivergedWal = [wal with { Path = "/srv/newer" }, wal] }), minutes: 0);
        Assert.Equal(2, Open.Count());

        Observe(Degraded(Standby("c") with { DivergedWal = [wal] }), minutes: 0);
        Assert.Contains(wal.Path, Assert.Single(Open).Signal.Hint, StringComparison.Ordinal);

        Observe(Healthy, minutes: 0);
        Assert.Empty(Open);
    }

    [Theory]
    [InlineData(PromotionKind.Failover, 2, 1, false)]
    [InlineData(PromotionKind.AsynchronousFailover, 2, 1, true)]
    [InlineData(PromotionKind.Forced, 2, 1, true)]
    [InlineData(PromotionKind.Failover, 3, 1, true)] // It forked from the current timeline.
    [InlineData(PromotionKind.Failover, 2, -1, true)] // It was set aside before the failover.
    [InlineData(PromotionKind.Failover, 1, 1, true)] // It is older than the recorded promotions.
    public void Diverged_WAL_is_reported_unless_a_lossless_promotion_explains_it(
        PromotionKind kind,
        int timeline,
        int minutesAfterPromotion,
        bool isReported
    )
    {
        var at = _world.Now.AddMinutes(minutesAfterPromotion);
        var member = Standby("c") with { DivergedWal = [new("/srv/diverged", 4096, timeline, "0/3000148", at)] };
        var database = Degraded(member) with
        {
            Promotions = [Promotion(kind, 3, lost: 0), Promotion(PromotionKind.Failover, 2, lost: 0)],
        };

        Observe(database, minutes: 0);

        Assert.Equal(isReported, Open.Any(alert => alert.Rule == "database-diverged-wal"));
    }

    [Fact]
    public void Metrics_omit_unknown_values()
    {
        var text = new StringBuilder();

        DatabaseMetrics.Write(text, [Degraded(Standby("c", 4096)), Unknown with { Name = "other" }]);

        var lines = text.ToString().Split('\n');
        Assert.Contains("""holdfast_postgresql_member_lag_bytes{database="orders",node="c"} 4096""", lines);
        Assert.DoesNotContain("""holdfast_postgresql_member_lag_bytes{database="orders",node="a"} 0""", lines);
        Assert.Equal(
            """holdfast_postgresql_health{database="other",health="unknown"} 1""",
            Assert.Single(lines, line => line.Contains("other", StringComparison.Ordinal))
        );
    }

    private DatabasePromotion Promotion(PromotionKind kind, int timeline, long lost) =>
        new(_world.Now, kind, "b", "a", timeline, "0/3000148", lost, kind != PromotionKind.Failover);

    private void Observe(ReplicatedDatabase database, double minutes)
    {
        _world.See([.. new DatabaseSignals(_world.State.Alerts.Values, _world.Now).Of([database])]);
        _world.Pass(minutes);
    }
}
