using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using static Holdfast.Agent.Tests.Resources.Postgres.Members.MemberCluster;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class MemberKeeperTests
{
    private const long Lsn = FakePostgresServer.Lsn;

    // Replication rules 6, 8 and 9.
    [Fact]
    public async Task A_promotion_follows_the_claim_and_the_standby_list_and_admits_clients_after_the_standby()
    {
        await using var cluster = new MemberCluster();
        cluster.Record = cluster.Record with { Synchronous = [CopyOf(B), CopyOf(C)] };
        cluster.Server.Links = [Link(C, Lsn - 1)];
        (ReplicationRecord Record, ServerConfiguration Configuration)? atPromotion = null;
        cluster.Server.Before = call =>
            atPromotion ??= call == "promote" ? (cluster.Record, cluster.Server.Configuration) : null;

        var ready = (await cluster.FailOverAsync()).UntilReadyAsync(default);
        await Wait.UntilAsync(() => cluster.Server.Calls.Contains("checkpoint"));
        await cluster.IdleAsync();

        var (claim, configuration) = atPromotion!.Value;
        Assert.Equal((CopyOf(B), 3), (claim.Primary, claim.Timeline));
        Assert.Equal<NodeName>([C], configuration.SynchronousStandbys);
        Assert.False(configuration.AdmitsClients || cluster.Server.Configuration.AdmitsClients || ready.IsCompleted);

        cluster.Server.Links = [Link(C)];
        await ready;
        Assert.True(cluster.Server.Configuration.AdmitsClients);
    }

    [Fact]
    public async Task A_claim_of_unknown_outcome_promotes_only_once_it_is_in_the_store()
    {
        await using var cluster = new MemberCluster { DelaysRecords = true };
        var primary = await cluster.FailOverAsync();
        await Wait.UntilAsync(() => cluster.Delayed.Count > 2);
        Assert.DoesNotContain("promote", cluster.Server.Calls);

        await cluster.CommitDelayedAsync();
        await primary.UntilReadyAsync(default);

        Assert.Equal(PromotionKind.Failover, Assert.Single(cluster.Record.Promotions).Kind);
    }

    // Replication rule 1: the planner chose by a report, which may be out of date.
    [Fact]
    public async Task A_copy_that_was_rolled_back_is_not_promoted()
    {
        await using var cluster = new MemberCluster();
        cluster.Record = cluster.Record with { FloorLsn = Lsn + 1 };
        var primary = await cluster.FailOverAsync();

        var failure = await Assert.ThrowsAsync<HoldfastException>(() => primary.UntilReadyAsync(default));

        Assert.Equal("resource.primary-failed", failure.Code);
        Assert.Equal(A, cluster.Record.Primary.Node);
        Assert.DoesNotContain("promote", cluster.Server.Calls);
    }

    [Fact]
    public async Task The_candidate_first_streams_from_a_standby_that_is_ahead()
    {
        await using var cluster = new MemberCluster();
        cluster.Report(C, MemberState.Standby, Lsn + 50);
        NodeName? upstream = null;
        cluster.Server.Configured = configuration => upstream = configuration.Upstream?.Node == C ? C : upstream;

        await (await cluster.FailOverAsync()).UntilReadyAsync(default);

        Assert.Equal(C, upstream);
    }

    // Replication rule 3.
    [Fact]
    public async Task A_write_of_unknown_outcome_relaxes_nothing_and_cannot_land_after_the_name_is_removed()
    {
        await using var cluster = new MemberCluster(StandbyLossPolicy.Continue);
        await (await cluster.FailOverAsync()).UntilReadyAsync(default);
        cluster.DelaysRecords = true;
        cluster.Report(C, MemberState.Standby, timeline: 3);
        cluster.Server.Links = [Link(C)];
        await Wait.UntilAsync(() => !cluster.Delayed.IsEmpty);

        cluster.Server.Links = [];
        await cluster.IdleAsync();
        Assert.Equal<NodeName>([C], cluster.Server.Configuration.SynchronousStandbys);

        cluster.DelaysRecords = false;
        await Wait.UntilAsync(() => cluster.Server.Configuration.SynchronousStandbys.IsEmpty);
        Assert.IsType<CommitOutcome.Conflict>(await cluster.CommitDelayedAsync());
        Assert.Empty(cluster.Record.Synchronous);
    }

    // Replication rule 2.
    [Fact]
    public async Task The_first_standby_is_recorded_only_after_a_checkpoint_has_proved_the_setting()
    {
        await using var cluster = new MemberCluster(StandbyLossPolicy.Continue);
        await (await cluster.FailOverAsync()).UntilReadyAsync(default);
        var checkpoint = new TaskCompletionSource();
        cluster.Server.Checkpoint = checkpoint.Task;
        cluster.Report(C, MemberState.Standby, timeline: 3);
        cluster.Server.Links = [Link(C)];
        await Wait.UntilAsync(() => !cluster.Server.Configuration.SynchronousStandbys.IsEmpty);
        await cluster.IdleAsync();
        Assert.Empty(cluster.Record.Synchronous);

        checkpoint.SetResult();

        await Wait.UntilAsync(() => cluster.Record.Synchronous.Contains(CopyOf(C)));
    }

    // Replication rules 13 and 14.
    [Fact]
    public async Task A_release_stops_the_server_before_its_unit_and_records_who_holds_the_shutdown_record()
    {
        await using var cluster = new MemberCluster();
        var primary = await cluster.FailOverAsync();
        await primary.UntilReadyAsync(default);
        cluster.Place(Role.On(A), A, 2);
        cluster.Report(A, MemberState.Standby, Lsn + 500, timeline: 2);
        cluster.Report(C, MemberState.Standby, Lsn + 1, timeline: 3);
        cluster.Place(Role, B, 2, PlacementPhase.Releasing);
        await cluster.IdleAsync();
        int? earlierLeashCalls = null;
        cluster.Server.Before = call => earlierLeashCalls ??= call == "stop" ? cluster.Leash.Calls.Count : null;

        await primary.OfflineAsync(default);

        Assert.Equal(0, earlierLeashCalls);
        Assert.Single(cluster.Leash.Calls);
        Assert.Equal(CopyOf(C), Assert.Single(cluster.Record.CleanStop!.Holders));
    }

    [Fact]
    public async Task A_new_agent_that_must_release_the_role_stops_the_server_without_a_keeper()
    {
        await using var cluster = new MemberCluster();

        await cluster.Resource(Role, 2).OfflineAsync(default);

        Assert.Equal(
            ["orders@b/db", "orders/db"],
            cluster.Leash.Calls.OfType<FakeLeash.Stopped>().Select(stop => stop.Unit)
        );
    }

    [Fact]
    public async Task An_adopted_primary_is_not_promoted_again_and_fails_its_role_when_it_exits()
    {
        await using var cluster = new MemberCluster();
        cluster.Place(Role, B, 1);
        cluster.Record = cluster.Record with { Primary = CopyOf(B), Synchronous = [CopyOf(C)] };
        (cluster.Server.IsPrimary, cluster.Server.Links) = (true, [Link(C)]);
        await cluster.StartMemberAsync();
        await cluster.IdleAsync();
        var primary = cluster.Resource(Role, 1);

        Assert.True(
            await primary.TryAdoptAsync(new("orders/db", UnitKind.Process, "orders", new(0, 1), "", 0), default)
        );
        await primary.UntilReadyAsync(default);
        await cluster.IdleAsync();
        Assert.Equal(["checkpoint"], cluster.Server.Calls);

        cluster.Server.IsRunning = false;
        Assert.Contains("no space left", await primary.CheckAsync(default), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_accepts_no_sessions_fails_its_role_instead_of_passing_for_recovering()
    {
        await using var cluster = new MemberCluster();
        cluster.Place(Role, B, 1);
        cluster.Server.Fault = "XX000: could not write init file";
        await cluster.StartMemberAsync();
        var primary = cluster.Resource(Role, 1);

        await primary.OnlineAsync(default);

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1), TimeProvider.System);
        var failure = await Assert.ThrowsAsync<HoldfastException>(() => primary.UntilReadyAsync(limit.Token));
        Assert.Contains("could not write init file", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_adopted_primary_that_cannot_be_queried_does_not_fail_its_role()
    {
        await using var cluster = new MemberCluster();
        cluster.Place(Role, B, 1);
        cluster.Record = cluster.Record with { Primary = CopyOf(B), Synchronous = [] };
        cluster.Server.IsPrimary = true;
        cluster.Server.QueryFailure = new(ErrorKind.Unavailable, "database.query-failed", "too many clients");
        await cluster.StartMemberAsync();
        var primary = cluster.Resource(Role, 1);

        await primary.TryAdoptAsync(new("orders/db", UnitKind.Process, "orders", new(0, 1), "", 0), default);
        await cluster.IdleAsync();
        cluster.Server.QueryFailure = null;

        await primary.UntilReadyAsync(default);
        Assert.DoesNotContain("stop", cluster.Server.Calls);
    }

    [Fact]
    public async Task A_member_reports_a_full_disk_until_there_is_space()
    {
        await using var cluster = new MemberCluster();
        cluster.Server.IsDiskFull = true;
        await cluster.StartMemberAsync();

        await Wait.AssertAsync(() => Assert.Contains("disk is full", cluster.View.Cluster.ReportOf(Role, B)?.Problem));
        cluster.Server.IsDiskFull = false;
        await Wait.UntilAsync(() => cluster.View.Cluster.ReportOf(Role, B) is { Problem: null });
    }

    [Fact]
    public async Task A_standby_that_cannot_reach_the_primary_reports_why()
    {
        await using var cluster = new MemberCluster();
        cluster.Server.SourceFailure = new(ErrorKind.Unavailable, "database.source-not-ready", "port closed");

        await cluster.StartMemberAsync();

        await Wait.UntilAsync(() => cluster.View.Cluster.ReportOf(Role, B)?.Problem == "port closed");
    }

    [Fact]
    public async Task The_floor_does_not_pass_what_a_standby_has_replayed()
    {
        await using var cluster = new MemberCluster();
        cluster.Server.Links = [Link(C) with { ReplayLsn = Lsn - 10 }];
        await (await cluster.FailOverAsync()).UntilReadyAsync(default);
        cluster.Report(C, MemberState.Standby, timeline: 3);

        await Wait.UntilAsync(() => !cluster.Record.Synchronous.IsEmpty);

        Assert.Equal(Lsn - 10, cluster.Record.FloorLsn);
    }

    [Fact]
    public async Task A_primary_that_the_store_has_forgotten_is_stopped_but_not_discarded()
    {
        await using var cluster = new MemberCluster();
        cluster.Server.IsPrimary = true;

        await cluster.StartMemberAsync();

        await Wait.UntilAsync(() => cluster.Server.Calls.Contains("start"));
        Assert.Equal(["stop", "start"], cluster.Server.Calls);
        Assert.Empty(cluster.Record.Discarded);
    }

    [Fact]
    public async Task A_standby_that_was_promoted_by_hand_is_stopped_discarded_and_cloned()
    {
        await using var cluster = new MemberCluster();
        cluster.Record = cluster.Record with { Synchronous = [CopyOf(C)] };
        await cluster.StartMemberAsync();
        await cluster.IdleAsync();

        cluster.Server.IsPrimary = true;

        await Wait.UntilAsync(() => cluster.Server.Calls.Contains("start"));
        Assert.Equal(["stop", "clone", "start"], cluster.Server.Calls);
        Assert.True(cluster.Record.WasPromotedByHand(CopyOf(B)));
    }

    [Fact]
    public async Task A_member_whose_directory_vanished_is_cloned_again()
    {
        await using var cluster = new MemberCluster();
        await cluster.StartMemberAsync();
        await cluster.IdleAsync();

        cluster.Server.DeleteDirectory();

        await Wait.UntilAsync(() =>
            cluster.View.Cluster.ReportOf(Role, B) is { CopyId: "new", State: MemberState.Standby }
        );
        Assert.Equal(["clone", "start"], cluster.Server.Calls);
    }

    [Fact]
    public async Task A_new_primary_restores_passwords_before_its_standby_has_connected()
    {
        await using var cluster = new MemberCluster();
        cluster.Record = cluster.Record with { Synchronous = [CopyOf(B), CopyOf(C)] };
        cluster.Server.ChangedPasswords.Enqueue("holdfast_replication");

        await cluster.FailOverAsync();

        await Wait.UntilAsync(() => cluster.Server.ChangedPasswords.IsEmpty);
        Assert.False(cluster.Server.Configuration.AdmitsClients);
    }

    [Fact]
    public async Task A_diverged_standby_admits_no_clients_and_withdraws_its_copy_before_the_rewind()
    {
        await using var cluster = new MemberCluster();
        cluster.Server.Lineage = Lineage.Diverged;
        (MemberReport? Report, bool Admits) before = default;
        cluster.Server.Before = call =>
            before =
                call == "rejoin"
                    ? (cluster.View.Cluster.ReportOf(Role, B), cluster.Server.Configuration.AdmitsClients)
                    : before;

        await cluster.StartMemberAsync();
        await Wait.UntilAsync(() => cluster.View.Cluster.ReportOf(Role, B)?.CopyId == "new");

        Assert.Equal((MemberState.Rewinding, null, false), (before.Report!.State, before.Report.CopyId, before.Admits));
    }

    [Fact]
    public async Task An_idle_member_writes_nothing()
    {
        await using var cluster = new MemberCluster();
        await cluster.StartMemberAsync();
        await Wait.UntilAsync(() =>
            cluster.View.Cluster.ReportOf(Role, B) is { State: MemberState.Standby, SpecRevision: > 0 }
        );
        var revision = cluster.View.Cluster.Revision;

        await cluster.IdleAsync();

        Assert.Equal(revision, cluster.View.Cluster.Revision);
    }
}
