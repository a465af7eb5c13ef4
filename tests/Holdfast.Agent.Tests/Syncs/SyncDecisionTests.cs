using Holdfast.Agent.Jobs;
using Holdfast.Agent.Syncs;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration.Jobs;
using Holdfast.Store.Registry;
using static Holdfast.Agent.Tests.Syncs.SyncViews;

namespace Holdfast.Agent.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncDecisionTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly HeldChange Held = new("h1", "It would delete 9 files.", "x", 9, 0, ["a"], Now);

    [Fact]
    public void An_endpoint_is_admitted_only_from_the_current_worker_on_the_online_owner()
    {
        var view = View().With(new EndpointRecord(B, 1, View().Instance().Digest, "key"));
        var away = Lease(B) with { State = LeaseState.Ended };

        Assert.Equal("key", Locate(view).Worker?.Fingerprint);
        Refused(view.With(Sync("/srv/other")), "its worker is starting on b");
        Refused(view.With(Lease(B) with { Incarnation = 2 }), "its worker is starting on b");
        Refused(view.With(Placed(Files, A)).With(Online(A)), "its worker is starting on a");
        Refused(view.With(Placed(Files, B, epoch: 2)), "role files is starting on b");
        Refused(
            view.With(Online(B) with { State = OnlineState.Failed, Reason = "x" }),
            "role files is not online on b: x"
        );
        Refused(view.With(Placed(Files, B) with { Phase = PlacementPhase.Releasing }), "role files is leaving b");
        Refused(view.With(Placement.Unplaced(Files)), "role files has no owner");
        Refused(view.With(away), "node b is down");
        Refused(view.With(away).With(Node(B) with { Kind = NodeKind.Client }), "client machine b is away");
        Refused(view.With(Node(B) with { Intent = NodeIntent.Evicted }), "node b is no longer part of the cluster");

        static EndpointLocation Locate(ClusterView view) => view.Instance().Locate(view.Instance().Spec.Endpoints[1]);

        static void Refused(ClusterView view, string why) =>
            Assert.Equal((null, why), (Locate(view).Worker, Locate(view).Reason));
    }

    [Fact]
    public void Endpoints_trust_only_the_running_session_of_the_current_placement()
    {
        var view = Report(View(), "first");

        Assert.NotNull(view.Instance().LiveSession);
        Assert.Null(view.With(Placed(Docs, A, epoch: 2)).Instance().LiveSession);
        Assert.Null(view.With(JobLedger.New(Docs, Now)).Instance().LiveSession);
        Assert.Null(view.With(Node(A) with { Intent = NodeIntent.Evicted }).Instance().LiveSession);
    }

    [Fact]
    public void The_epoch_grows_with_every_worker_and_exceeds_whatever_a_tree_has_stored()
    {
        var first = Report(View(), "first");
        var restarted = Report(first, "second");
        var recreated = Report(View() with { Revision = 110 }, "third");
        var recovered = Report(
            (View() with { Revision = 2 }).With(Placed(Docs, A) with { Epoch = new(2, 2) }),
            "fourth"
        );
        var rebuilt = Report(
            first.With(new EndpointRecord(B, 1, first.Instance().Digest, "key", Epoch(recovered))),
            "first"
        );
        long[] epochs = [Epoch(first), Epoch(restarted), Epoch(recreated), Epoch(recovered), Epoch(rebuilt)];

        Assert.Equal(epochs.Distinct().Order(), epochs);
        Assert.Equal(Epoch(first), Epoch(Report(first with { Revision = 200 }, "first")));
        Assert.Equal(Epoch(rebuilt), Epoch(Report(rebuilt, "first")));

        static long Epoch(ClusterView view) => Stored(view).Epoch;
    }

    [Fact]
    public void A_replaced_root_can_be_confirmed_but_not_rejected()
    {
        var sync = Report(View(), "first", r => r with { Held = Held with { CanReject = false } }).Instance();

        SyncOperations.RequireHeld(sync, new("h1", Confirmed: true));
        var refusal = Assert.Throws<HoldfastException>(() =>
            SyncOperations.RequireHeld(sync, new("h1", Confirmed: false))
        );

        Assert.Equal("sync.cannot-reject", refusal.Code);
    }

    [Fact]
    public void The_brake_its_decision_and_the_totals_survive_a_failover()
    {
        var conflict = new SyncConflictInfo("a", "a.conflict", "x", Now);
        var view = Report(View(), "first", r => r with { Held = Held, Counters = new(5), Conflicts = [conflict] });
        view = view.With(Stored(view) with { Decision = new("h1", Confirmed: true) }).With(Placed(Docs, B, epoch: 2));

        view = Report(Report(view, "second", r => r with { Counters = new(1) }), "second", r =>
            r with
            {
                Counters = new(2),
            }
        );
        var other = Stored(Report(view, "second", r => r with { Held = Held with { Id = "h2" } }));
        var released = Stored(Report(view, "second", r => r with { Released = "h1" }));

        Assert.Equal(
            ("h1", "h1", 7),
            (Stored(view).Report.Held?.Id, Stored(view).Decision?.Id, Stored(view).Totals().Changes)
        );
        Assert.Equal([conflict], Stored(view).Report.Conflicts);
        Assert.Equal(("h2", null), (other.Report.Held?.Id, other.Decision));
        Assert.Equal((null, null), (released.Report.Held, released.Decision));
    }

    [Fact]
    public void Reports_are_bounded_in_size_and_all_syncs_share_one_write_rate()
    {
        var huge = new string('x', 100_000);
        var view = Report(View(), "first", r =>
            r with
            {
                Reason = huge,
                Endpoints = [new("x", false, huge)],
                Failures = [new(huge, "x", huge, huge, Now)],
            }
        );
        var bytes = RegistryJson.Encode(Stored(view), RegistryJson.Default.SessionRecord).Length;
        var others = Enumerable
            .Range(1, 63)
            .Select(number => KeyValuePair.Create($"s{number}", view.Instance().Stored));
        var crowded = view with { SyncSessions = view.SyncSessions.AddRange(others) };

        Assert.InRange(bytes, 0, 4096);
        Assert.Equal(2, SessionRecords.PublishInterval(view, 16 << 10).TotalSeconds);
        Assert.Equal(32, SessionRecords.PublishInterval(crowded, 16 << 10).TotalSeconds);
    }

    [Fact]
    public void A_monitor_takes_no_job_slot_and_restarts_with_a_bounded_backoff()
    {
        var view = View().With(Node(A) with { Settings = new() { Jobs = 1 } });
        var job = JobReading.Find(Sync())!.Value.Job;
        var around = JobSurroundingsReading.Of(view, job, A);
        var failed = Running().Runs[0] with { State = JobState.Failed, Started = Now, Ended = Now };

        Assert.False(JobsAtWork.IsFull(view, A));
        Assert.Null(around.Node);
        Assert.Equal((1, 2, 9, 61), (Pause(1), Pause(2), Pause(5), Pause(50)));

        double Pause(int failures)
        {
            var ledger = JobLedger.New(Docs, Now) with { Runs = [.. Enumerable.Repeat(failed, failures)] };
            return (
                Assert.IsType<JobDecision.Wait>(JobPlanner.Decide(job, ledger, null, Now, around)).Until!.Value - Now
            ).TotalSeconds;
        }
    }

    [Fact]
    public void Only_the_records_of_deleted_syncs_and_abandoned_trials_are_removed()
    {
        var view = Report(View(), "first").With(new EndpointRecord(A, 1, "digest"));
        var trial = new TrialRecord(Docs, Sync().Sync!, A, Requester: B, Incarnation: 1);
        view = view with { SyncTrials = view.SyncTrials.Add("trial_1", new(trial, 1)) };

        Assert.Empty(Obsolete(view));
        Assert.Equal(["sync-trials/trial_1"], Obsolete(view.With(Lease(B) with { Incarnation = 2 })));
        Assert.Equal(
            ["sync-sessions/docs", "sync-endpoints/docs.y"],
            Obsolete(view with { Roles = view.Roles.Remove(Docs) })
        );

        static IEnumerable<string> Obsolete(ClusterView view) =>
            RecordCleanup.Find(view, A, _ => false).Select(record => record.Key);
    }

    private static SessionRecord Stored(ClusterView view) => view.Instance().Stored.Value;

    private static ClusterView Report(
        ClusterView view,
        string worker,
        Func<SessionReport, SessionReport>? change = null
    )
    {
        var report = new SessionReport { Fingerprint = worker, Port = 7500 };
        var sync = view.Instance();
        return view.With(
            SessionRecords.Merge(sync, sync.SessionNode!.Value, change?.Invoke(report) ?? report, true, Now)
        );
    }
}
