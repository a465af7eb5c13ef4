using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Alerts;
using Holdfast.Management.Syncs;
using Holdfast.Management.Tests.Alerts;

namespace Holdfast.Management.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncSignalsTests
{
    private static readonly SyncEndpointInfo Branch = new()
    {
        Name = "branch",
        Kind = "node",
        Node = "b",
        Path = "/srv/files",
        User = "root",
        Available = true,
        Connected = true,
    };

    private static readonly SyncEndpointInfo Behind = Branch with { Backlog = 3, LagSeconds = 3600 };

    private static readonly SyncEndpointInfo Missing = Behind with
    {
        Available = false,
        Connected = false,
        Reason = "It does not answer.",
    };

    private static readonly SyncInfo Monitor = new()
    {
        Name = "files",
        Rule = "mirror",
        Schedule = "monitor",
        State = SyncCondition.Idle,
        Reason = "A reason.",
        Node = "a",
        Totals = new(),
        Failures = [],
        Endpoints = [Branch],
    };

    private static readonly SyncInfo Failed = Monitor with
    {
        Schedule = "every 1h",
        State = SyncCondition.Failed,
        LastRun = Run(JobState.Failed),
    };

    private static readonly SyncInfo Retrying = Failed with { State = SyncCondition.Waiting };

    private readonly AlertWorld _world = new() { Settings = new(DefaultAlertRules.All, ["admins"], []) };

    private IEnumerable<Alert> Open => _world.State.Alerts.Values.Where(alert => alert.Status == AlertStatus.Open);

    [Fact]
    public void One_cause_opens_one_alert_which_closes_when_the_cause_ends()
    {
        var held = new HeldChange("1", "It would delete 9 files.", "hq", 9, 0, [], _world.Now);
        SyncFailureInfo[] full = [new("a.txt", "branch", "sync.no-space", "The disk is full.", _world.Now)];
        (SyncInfo Sync, string Rule, string Cause)[] cases =
        [
            (Monitor with { State = SyncCondition.Held, Held = held, Endpoints = [Behind] }, "sync-held", "9 files"),
            (Failed with { Held = held }, "sync-held", "9 files"),
            (Monitor with { Endpoints = [Branch, Missing] }, "sync-waiting", "does not answer"),
            (Failed with { Endpoints = [Missing] }, "sync-waiting", "does not answer"),
            (Monitor with { Endpoints = [Missing with { Kind = "client" }] }, "sync-waiting", "does not answer"),
            (Monitor with { State = SyncCondition.Waiting, Node = null }, "sync-waiting", "A reason."),
            (Monitor with { Endpoints = [Branch, Behind] }, "sync-lag", "behind for 1h"),
            (Monitor with { FailedPaths = 3, Failures = full, Endpoints = [Behind] }, "sync-file-errors", "is full"),
            (Failed with { FailedPaths = 3, Failures = full }, "sync-file-errors", "a.txt at branch"),
            (Retrying with { FailedPaths = 3, Failures = full }, "sync-file-errors", "a.txt at branch"),
            (Retrying, "sync-waiting", "A reason."),
            (Failed, "sync-failed", "Its result."),
            (Failed with { State = SyncCondition.Idle, LastRun = Run(JobState.Missed) }, "sync-failed", "Its result."),
        ];

        foreach (var (sync, rule, cause) in cases)
        {
            Observe(sync, minutes: 5);
            var alert = Assert.Single(Open);
            Assert.Equal((rule, "sync:files"), (alert.Rule, alert.Signal.Subject));
            Assert.Contains(cause, alert.Signal.Because, StringComparison.Ordinal);
            Assert.Contains("holdfast sync ", alert.Signal.Hint, StringComparison.Ordinal);

            Observe(Monitor, minutes: 120);
            Assert.Empty(Open);
        }
    }

    [Fact]
    public void Normal_operation_opens_no_alert()
    {
        var laptop = Missing with { Kind = "client", Node = "laptop" };
        SyncInfo[] normal =
        [
            Monitor with
            {
                State = SyncCondition.Waiting,
                Endpoints = [Branch, laptop],
            },
            Failed with
            {
                State = SyncCondition.Idle,
                LastRun = Run(JobState.Missed),
                Endpoints = [laptop],
            },
            Monitor with
            {
                State = SyncCondition.Paused,
                Endpoints = [Missing, Behind],
            },
            Monitor with
            {
                Schedule = "every 1d",
                Endpoints = [Behind],
            },
            Monitor with
            {
                Endpoints = [Behind with { LagSeconds = 60 }],
            },
            Failed with
            {
                State = SyncCondition.Syncing,
            }, // It runs again after a confirmed hold.
        ];

        foreach (var sync in normal)
            Observe(sync, minutes: 60);
        Observe(Monitor with { State = SyncCondition.Waiting, Endpoints = [Missing] }, minutes: 1); // A failover.

        Assert.Empty(_world.Sent);
    }

    [Fact]
    public void A_failed_run_stays_reported_until_a_run_succeeds()
    {
        Observe(Failed, minutes: 1);
        Observe(Retrying, minutes: 1);
        Observe(Failed with { State = SyncCondition.Syncing }, minutes: 1);
        Assert.Equal("sync-failed", Assert.Single(Open).Rule);

        Observe(Failed with { State = SyncCondition.Idle, LastRun = Run(JobState.Completed) }, minutes: 1);
        Assert.Empty(Open);
    }

    [Fact]
    public void Files_that_fail_in_frequent_runs_are_reported_until_a_run_succeeds()
    {
        for (var run = 0; run < 2; run++)
        {
            Observe(Failed with { FailedPaths = 1 }, minutes: 1);
            Observe(Retrying, minutes: 1);
            Observe(Failed with { State = SyncCondition.Scanning }, minutes: 1);
        }

        Assert.Equal("sync-file-errors", Assert.Single(Open).Rule);

        Observe(Failed with { State = SyncCondition.Scanning, LastRun = Run(JobState.Completed) }, minutes: 1);
        Assert.Empty(Open);
    }

    [Fact]
    public void A_monitor_that_keeps_restarting_opens_an_alert()
    {
        for (var minute = 0; minute < 5; minute++)
            Observe(Monitor with { State = minute % 2 == 0 ? SyncCondition.Failed : SyncCondition.Waiting }, 1);

        Assert.Equal("sync-waiting", Assert.Single(Open).Rule);
    }

    [Fact]
    public void A_conflict_is_reported_for_a_day()
    {
        var sync = Monitor with { LastConflict = _world.Now };

        Observe(sync, minutes: 24 * 60);
        Assert.Equal("sync-conflict", Assert.Single(Open).Rule);

        Observe(sync, minutes: 0);
        Assert.Empty(Open);
    }

    [Fact]
    public void A_rule_sets_its_own_lag_limit()
    {
        var rule = DefaultAlertRules.All.Single(one => one.Name == "sync-lag") with { Threshold = 30 };
        _world.Settings = new([rule], ["admins"], []);

        Observe(Monitor with { Endpoints = [Behind with { LagSeconds = 60 }] }, minutes: 5);

        Assert.Equal<string>(["node:b"], Assert.Single(Open).Signal.Related);
    }

    private void Observe(SyncInfo sync, double minutes)
    {
        var signals = new SyncSignals(
            new HashSet<string> { "a", "b" },
            [.. _world.State.Alerts.Values.Where(one => one.Holds).Select(one => one.Signal)],
            _world.Now
        );
        _world.See([.. signals.Of([sync])]);
        _world.Pass(minutes);
    }

    private static RunInfo Run(JobState state) =>
        new("1", default, state, "Its result.", "a", 1, 0, 0, null, null, null, new Dictionary<string, long>());
}
