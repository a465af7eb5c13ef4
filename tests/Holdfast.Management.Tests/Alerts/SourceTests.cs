using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SourceTests
{
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(JobState.Missed, 0)]
    [InlineData(JobState.Failed, 1)]
    public void A_stopped_job_reports_a_failed_run_but_no_missed_one(JobState state, int alerts)
    {
        var figures = ImmutableDictionary<string, long>.Empty;
        var run = new RunInfo("1", Now, state, "", "a", 1, 0, 0, Now, Now, null, figures);

        Assert.Equal(alerts, JobSignals.Of([new("j", "gold", null, [], [run], IsStopped: true)]).Length);
    }

    [Fact]
    public void A_failure_is_over_with_the_next_run_that_completes_and_not_with_one_that_was_skipped()
    {
        Assert.Equal([AlertTrigger.JobFailed], Triggers(JobState.Skipped, JobState.Failed, JobState.Completed));
        Assert.Equal([AlertTrigger.JobFailed], Triggers(JobState.Running, JobState.Failed));
        Assert.Equal([AlertTrigger.JobMissed], Triggers(JobState.Missed, JobState.Completed));
        Assert.Equal([AlertTrigger.JobFailed, AlertTrigger.JobMissed], Triggers(JobState.Missed, JobState.Failed));
        Assert.Empty(Triggers(JobState.Completed, JobState.Failed, JobState.Missed));

        static IEnumerable<AlertTrigger> Triggers(params JobState[] newestFirst) =>
            JobSignals.Of([new("j", "gold", "tree:/srv", [], [.. newestFirst.Select((state, index) => new RunInfo($"{index}", Now, state, "no room", "a", 1, 0, 0, Now, Now, null, ImmutableDictionary<string, long>.Empty))])]).Select(signal => signal.Trigger);
    }

    [Fact]
    public void What_becomes_unknown_is_said_as_it_was_and_closes_nothing()
    {
        var world = new AlertWorld { Settings = new([AlertWorld.Rule("rpo-broken", AlertTrigger.RpoBroken)], ["admins"], []) };
        void See(ComplianceState state) => world.Tell(new AlertInput.Observed(ComplianceSignals.Source, ComplianceSignals.Of([Thing(state)], new HashSet<string>(), world.State.Alerts.Values, _ => [], world.Now)));

        See(ComplianceState.Unknown);
        Assert.Empty(world.State.Alerts);
        See(ComplianceState.Broken);
        See(ComplianceState.Unknown);
        Assert.Equal(AlertStatus.Open, world.Only.Status);
        // A machine that has not told yet: what the policy means there is not in the report at all.
        world.Tell(new AlertInput.Observed(ComplianceSignals.Source, ComplianceSignals.Of([], new HashSet<string> { "gold" }, world.State.Alerts.Values, _ => [], world.Now)));
        Assert.Equal(AlertStatus.Open, world.Only.Status);
        See(ComplianceState.Met);

        Assert.Equal(AlertStatus.Closed, world.Only.Status);
    }

    [Fact]
    public void Without_an_RPO_a_snapshot_closes_the_alert()
    {
        var world = new AlertWorld { Settings = new([AlertWorld.Rule("rpo-broken", AlertTrigger.RpoBroken)], ["admins"], []) };
        void See(ThingCompliance thing) => world.Tell(new AlertInput.Observed(ComplianceSignals.Source, ComplianceSignals.Of([thing], new HashSet<string>(), world.State.Alerts.Values, _ => [], world.Now)));

        See(Thing(ComplianceState.Broken));
        See(Thing(ComplianceState.Unknown) with { AgeSeconds = 5, RpoSeconds = 60 });
        Assert.Equal(AlertStatus.Open, world.Only.Status);
        See(Thing(ComplianceState.Unknown) with { AgeSeconds = 5 });

        Assert.Equal(AlertStatus.Closed, world.Only.Status);
    }

    [Fact]
    public void Redundancy_is_lost_when_one_loss_more_would_stop_the_cluster_or_a_role_that_could_be_elsewhere()
    {
        var cluster = Cluster(Node("a", "up"), Node("b", "down"), Node("c", "up"));
        FailureOutlook[] failures = [new(["a"], "no-quorum", [], ["db", "local"], []), new(["c"], "ok", ["db"], [], []), new(["a", "c"], "no-quorum", [], ["db"], [])];

        var signals = ClusterSignals.Of(cluster, failures, role => role == "local");

        Assert.Equal([(AlertTrigger.NodeDown, "node:b"), (AlertTrigger.RedundancyLost, "cluster"), (AlertTrigger.RedundancyLost, "role:db")], signals.Select(signal => (signal.Trigger, signal.Subject)));
        Assert.All(signals, signal => Assert.True(signal.Sentence.Length > 0 && signal.Because.Length > 0 && signal.Hint.Length > 0));
        Assert.DoesNotContain(ClusterSignals.Of(cluster, null, _ => false), signal => signal.Trigger == AlertTrigger.RedundancyLost);
    }

    [Theory]
    [InlineData(DesiredState.Offline, false, "deleted")]
    [InlineData(DesiredState.Online, true, "deleted")]
    [InlineData(DesiredState.Online, false, null)]
    public void Stopping_a_failed_role_does_not_resolve_its_alert(DesiredState desired, bool stopped, string? outcome)
    {
        var cluster = Cluster(Node("a", "up"));
        var role = cluster.Roles[0];
        var failed = cluster with { Roles = [role with { State = "failed" }] };
        var signal = Assert.Single(ClusterSignals.Of(failed, null, _ => false));

        var later = cluster with { Roles = [role with { Desired = desired }], Stopped = stopped };

        Assert.Equal(outcome, ClusterSignals.OutcomeOf(signal, later)?.Word);
    }

    [Fact]
    public void Files_in_a_mount_point_raise_an_alert_that_names_them()
    {
        var cluster = Cluster(Node("a", "up"));
        var problem = new ServiceProblem("web", "It has cron.log.", "") { Kind = ServiceProblem.MountPoint };
        cluster = cluster with { Roles = [cluster.Roles[0] with { ServiceProblems = [problem] }] };

        var signal = Assert.Single(ClusterSignals.Of(cluster, null, _ => false));

        Assert.EndsWith("has local files.", signal.Sentence, StringComparison.Ordinal);
        Assert.Equal(problem.Message, signal.Because);
    }

    [Theory]
    [InlineData("online", null)]
    [InlineData("blocked", "replaced")]
    public void Lost_redundancy_is_not_resolved_by_the_role_going_down(string state, string? outcome)
    {
        var cluster = Cluster(Node("a", "up"));
        var role = cluster.Roles[0] with { State = state, Desired = DesiredState.Online };
        var down = cluster with { Roles = [role with { State = "failed" }] };
        var failed = Assert.Single(ClusterSignals.Of(down, null, _ => false));

        var signal = failed with { Trigger = AlertTrigger.RedundancyLost };

        Assert.Equal(outcome, ClusterSignals.OutcomeOf(signal, cluster with { Roles = [role] })?.Word);
    }

    [Fact]
    public void A_role_that_an_operators_word_brings_back_is_not_without_a_second_place()
    {
        FailureOutlook[] failures = [new(["a"], "ok", [], ["db", "local"], ["db"])];

        Assert.Equal("role:local", Assert.Single(ClusterSignals.Of(Cluster(Node("a", "up"), Node("b", "up")), failures, _ => false)).Subject);
    }

    [Fact]
    public void Redundancy_is_lost_when_one_failure_would_block_writes()
    {
        var cluster = Cluster(Node("a", "up"), Node("b", "up"));
        FailureOutlook[] failures = [new(["b"], "ok", [], [], []) { WritesBlocked = ["db"] }];

        var signal = Assert.Single(ClusterSignals.Of(cluster, failures, _ => false));

        Assert.Equal((AlertTrigger.RedundancyLost, "Database db would block writes if b fails."), (signal.Trigger, signal.Sentence));
        Assert.False(Holdfast.Management.Hosting.Redundancy.Of(cluster, failures, _ => false).Ok);
    }

    [Fact]
    public void A_single_node_is_not_at_risk_but_a_pair_that_needs_both_nodes_is()
    {
        var (single, pair) = (Cluster(Node("a", "up")), Cluster(Node("a", "up"), Node("b", "up")));
        FailureOutlook[] fatal = [new(["a"], "no-quorum", [], [], [])];

        Assert.Empty(ClusterSignals.Of(single, fatal, _ => false));
        Assert.Equal("single-node", Holdfast.Management.Hosting.Redundancy.Of(single, fatal, _ => false).State);
        Assert.Equal("at-risk", Holdfast.Management.Hosting.Redundancy.Of(pair, fatal, _ => false).State);
        Assert.Equal("redundant", Holdfast.Management.Hosting.Redundancy.Of(pair, [], _ => false).State);
    }

    [Fact]
    public void A_dead_power_switch_is_told_before_it_is_needed()
    {
        var signal = Assert.Single(ClusterSignals.Of(Cluster(Node("a", "up"), Node("b", "up") with { PowerTrouble = "does not answer" }), null, _ => false));

        Assert.Equal((AlertTrigger.RedundancyLost, "power:b", "The fence device of node b does not answer."), (signal.Trigger, signal.Subject, signal.Sentence));
    }

    [Fact]
    public void Maintenance_and_a_drain_mute_what_they_are_about()
    {
        var pause = new Maintenance { Since = Now, Until = Now.AddHours(1), Reason = "update" };
        var cluster = Cluster(Node("a", "up"), Node("b", "down") with { Intent = NodeIntent.Draining }) with
        {
            Roles = [new RoleSummary("db", "a", "1", PlacementPhase.Assigned, "online", "", DesiredState.Online, "", [], Maintenance: pause), new RoleSummary("old", "a", "1", PlacementPhase.Assigned, "online", "", DesiredState.Online, "", [], Maintenance: pause with { Until = Now })],
        };

        Assert.Equal(["role:db", "node:b"], MaintenanceMutes.Of(cluster, Now).Select(mute => mute.Subject));
        Assert.Equal(["*", "role:db", "node:b"], MaintenanceMutes.Of(cluster with { Maintenance = pause with { Until = Now.AddHours(2) } }, Now).Select(mute => mute.Subject));
    }

    [Fact]
    public void The_alert_of_a_failed_role_holds_until_the_role_has_stayed_online()
    {
        var (recovering, online) = (new RecoveringRoles(), Cluster().Roles[0]);
        var failed = Cluster() with { Roles = [online with { State = "failed" }] };
        var alert = new Alert
        {
            Id = "1", Rule = "role-failed", Severity = AlertSeverity.Critical, Status = AlertStatus.Open,
            Signal = ClusterSignals.Of(failed, null, _ => false).Single(), Source = ClusterSignals.Source,
            Opened = default, Last = default,
        };

        Assert.True(Holds(0, online));
        Assert.True(Holds(40, online with { Settling = true }));
        Assert.True(Holds(45, online));
        Assert.True(Holds(80, online with { Epoch = "2" }));
        Assert.False(Holds(110, online with { Epoch = "2" }));
        Assert.False(Holds(115, online with { State = "offline", Desired = DesiredState.Offline }));

        bool Holds(int second, RoleSummary role) =>
            recovering.Observe(Cluster() with { Roles = [role] }, [alert], TimeSpan.FromSeconds(second)).Count > 0;
    }

    [Fact]
    public void A_role_that_stays_down_is_reported_whatever_its_phase()
    {
        var (down, online) = (new DownRoles(), Cluster().Roles[0]);
        var stopping = online with { State = "stopping", Phase = PlacementPhase.Releasing };

        Assert.Empty(Signals(0, stopping));
        Assert.Empty(Signals(40, online with { State = "starting" }));
        Assert.Contains($"--to {online.Owner}", Assert.Single(Signals(50, stopping)).Hint);
        Assert.Empty(Signals(55, online));
        Assert.Empty(Signals(60, stopping));
        Assert.Empty(Signals(200, stopping with { Desired = DesiredState.Offline }));

        List<AlertSignal> Signals(int second, RoleSummary role) =>
            down.Observe(Cluster() with { Roles = [role] }, TimeSpan.FromSeconds(second));
    }

    private static ThingCompliance Thing(ComplianceState state) => new() { Name = "/srv", Kind = default, Policy = "gold", Key = "tree:/srv", State = state, RtoState = ComplianceState.Unknown, ProofState = ComplianceState.Unknown, Sentence = "Why." };

    private static NodeStatus Node(string name, string state) => new(name, NodeKind.Member, true, false, "", state, NodeIntent.Active, 1, 0, []);

    private static ClusterStatus Cluster(params NodeStatus[] nodes) => new()
    {
        Name = "lab", Id = "1", Profile = "standard", Revision = 1, AnsweredBy = "a", Store = "degraded", Nodes = nodes, Warnings = [],
        Roles = [new RoleSummary("db", "a", "1", PlacementPhase.Assigned, "online", "", DesiredState.Online, "", []), new RoleSummary("local", "a", "1", PlacementPhase.Assigned, "online", "", DesiredState.Online, "", [])],
    };
}
