using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Simulation;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Sessions between simulated trees, in virtual time.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SessionTests
{
    [Fact]
    public void A_run_reads_entries_in_proportion_to_the_changes()
    {
        // More files than a plan caches, so that the first run reads its entries twice.
        using var sync = new SimulatedSync(SyncRule.Mirror);
        sync.Write(sync.A, "d", 0, 5000);
        Assert.Equal(5001, sync.RunOnce().Totals.Created);
        sync.Write(sync.A, "d", 500, 100);
        sync.A.EntriesRead = sync.B.EntriesRead = 0;

        var status = sync.RunOnce();

        Assert.Equal(100, status.Totals.Updated);
        Assert.InRange(sync.A.EntriesRead + sync.B.EntriesRead, 100, 500);
        Assert.Equal(sync.A.List(), sync.B.List());
    }

    [Fact]
    public void An_unreachable_destination_does_not_stop_the_others_and_catches_up_by_itself()
    {
        using var sync = new SimulatedSync(SyncRule.Mirror, endpoints: 3);
        sync.Write(sync.A, "d", 0, 3);
        sync.B.IsOffline = true;

        Assert.Equal("sync.root-unavailable", Assert.Throws<HoldfastException>(sync.RunOnce).Code);
        Assert.Equal(sync.A.List(), sync.C.List());

        var session = sync.Watch();
        sync.Write(sync.A, "d", 3, 1);
        sync.Wait(1);
        var waiting = session.Status;
        Assert.Equal(sync.A.List(), sync.C.List());
        Assert.Equal(
            (SyncState.Waiting, "Waiting for b: b is unavailable: it is offline."),
            (waiting.State, waiting.WaitReason)
        );
        Assert.Equal(
            [(true, 0), (false, 6), (true, 0)],
            waiting.Endpoints.Select(end => (end.Connected, end.Lag.Seconds))
        );

        sync.B.IsOffline = false;
        sync.Wait(2);
        Assert.Equal(sync.A.List(), sync.B.List());
        Assert.Equal(SyncState.Idle, session.Status.State);
        Assert.All(session.Status.Endpoints, end =>
            Assert.Equal((0, 0, TimeSpan.Zero), (end.Backlog, end.BacklogBytes, end.Lag))
        );
    }

    [Fact]
    public void A_scheduled_run_waits_for_its_endpoint()
    {
        using var sync = new SimulatedSync(SyncRule.Copy);
        sync.Write(sync.A, "d", 0, 3);
        sync.B.IsOffline = true;
        var run = new SyncSession(sync.Options).CatchUpAsync(CancellationToken.None);
        sync.Wait(60);
        Assert.False(run.IsCompleted);

        sync.B.IsOffline = false;

        Assert.Equal(4, sync.Scheduler.Run(run).Totals.Created);
    }

    [Fact]
    public void A_small_file_overtakes_a_large_one_under_a_bandwidth_limit_that_can_be_lifted()
    {
        // The simulated wire carries a thousandth of each file: 100,000 bytes at 10,000 a second.
        using var sync = new SimulatedSync(SyncRule.Copy);
        var session = sync.Watch();
        session.BandwidthLimit = 10_000;
        sync.Write(sync.A, "large", 0, 1, size: 100_000_000);
        sync.Wait(3);
        Assert.Equal(
            (SyncState.Syncing, 1, 0),
            (session.Status.State, session.Status.Endpoints[1].Backlog, sync.B.State.Files)
        );

        sync.Write(sync.A, "small", 0, 1);
        sync.Wait(2);
        Assert.Equal(1, sync.B.State.Files);
        Assert.Contains(SyncPath.Parse("small/0"), sync.B.Disk.Keys);

        session.BandwidthLimit = null;
        sync.Wait(1.5);
        Assert.Equal(sync.A.List(), sync.B.List());
    }

    [Fact]
    public void The_lag_of_a_change_includes_its_wait_for_a_long_pass()
    {
        // The first pass takes about 20 seconds, and so does the second.
        using var sync = new SimulatedSync(SyncRule.MultiWay);
        var session = sync.Watch();
        session.BandwidthLimit = 1000;
        sync.Write(sync.A, "d", 0, 100, size: 200_000);
        sync.Wait(5);
        Assert.Equal(TimeSpan.Zero, session.Status.Endpoints[0].Lag);

        sync.Write(sync.B, "e", 0, 100, size: 200_000);
        sync.Wait(10);
        Assert.InRange(session.Status.Endpoints[0].Lag.TotalSeconds, 9, 10);
        sync.Wait(15);
        Assert.InRange(session.Status.Endpoints[0].Lag.TotalSeconds, 24, 25);

        sync.Wait(20);
        Assert.All(session.Status.Endpoints, end => Assert.Equal((200, TimeSpan.Zero), (end.Files, end.Lag)));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(9 << 20)]
    public void The_lag_keeps_growing_while_a_file_changes_during_every_attempt(long size)
    {
        using var sync = new SimulatedSync(SyncRule.Copy);
        var isChanging = true;
        sync.BeforeApply(sync.B, _ =>
        {
            if (isChanging)
                sync.A.Disk[SyncPath.Parse("d/0")] = sync.NewNode(size);
        });
        var session = sync.Watch();

        // Without a limit, an attempt would take no virtual time.
        session.BandwidthLimit = 10;
        sync.Write(sync.A, "d", 0, 1, size);

        for (var seconds = 10; seconds <= 90; seconds += 10)
        {
            sync.Wait(10);
            Assert.InRange(session.Status.Endpoints[1].Lag.TotalSeconds, seconds - 1, seconds + 1);
        }

        (isChanging, session.BandwidthLimit) = (false, null);
        sync.Wait(70);
        Assert.Equal(sync.A.List(), sync.B.List());
        Assert.All(session.Status.Endpoints, end => Assert.Equal(TimeSpan.Zero, end.Lag));
    }

    [Fact]
    public void A_run_ends_although_two_large_files_keep_changing()
    {
        // Their transfers take different times, so one is always under way.
        using var sync = new SimulatedSync(SyncRule.Copy);
        sync.Options = sync.Options with { BandwidthLimit = 10_000 };
        Rewrite();
        var run = new SyncSession(sync.Options).CatchUpAsync(CancellationToken.None);
        for (var i = 0; i < 300 && !run.IsCompleted; i++)
        {
            Rewrite();
            sync.Wait(1);
        }

        Assert.True(run.IsCompletedSuccessfully);
        Assert.NotEqual(0, sync.Scheduler.Run(run).FailedPaths);
        Assert.Equal(0, sync.RunOnce().FailedPaths);
        Assert.Equal(sync.A.List(), sync.B.List());

        void Rewrite()
        {
            sync.Write(sync.A, "d", 0, 1, size: 30_000_000);
            sync.Write(sync.A, "d", 1, 1, size: 47_000_000);
        }
    }

    [Fact]
    public void A_source_file_that_fails_is_reported_once_for_all_destinations()
    {
        using var sync = new SimulatedSync(SyncRule.Copy, endpoints: 3);
        var reported = new List<SyncFailure>();
        sync.Options = sync.Options with { OnFailure = reported.Add };
        sync.Write(sync.A, "d", 0, 1);
        sync.A.Record(new() { Path = SyncPath.Parse("d/0"), Kind = EntryKind.Unknown }, isLocalChange: false);

        var session = sync.Watch();

        Assert.Equal("sync.unreadable", Assert.Single(reported).Code);
        Assert.Equal((1, 1), (session.Status.FailedPaths, session.Status.Endpoints[0].Backlog));
        sync.Write(sync.A, "d", 0, 1);
        sync.Wait(1);
        Assert.Equal(0, session.Status.FailedPaths);
    }

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 40)]
    public void A_transfer_that_always_breaks_its_link_is_retried_with_pauses(bool breaksConnection, int maxAttempts)
    {
        using var sync = new SimulatedSync(SyncRule.Copy);
        var attempts = 0;
        sync.Write(sync.A, "d", 0, 1, size: 100_000_000);
        sync.BeforeApply(sync.B, operations =>
        {
            if (operations[0].Kind != OperationKind.Write)
                return;
            attempts++;
            if (breaksConnection)
                sync.B.Crash();
            else
                throw SyncErrors.InvalidData("a block is damaged");
        });

        sync.Watch();
        sync.Wait(25);

        Assert.InRange(attempts, 3, maxAttempts);
    }

    [Fact]
    public void A_session_ends_when_a_later_epoch_has_taken_over()
    {
        using var sync = new SimulatedSync(SyncRule.Mirror);
        var stale = new SyncSession(sync.Options with { Epoch = 1 }).WatchAsync(CancellationToken.None);
        sync.Wait(1);
        sync.B.Epoch = 2;

        sync.Write(sync.A, "d", 0, 1);
        sync.Wait(1);

        Assert.Equal(SyncErrors.StaleEpochCode, Assert.IsType<HoldfastException>(stale.Exception?.InnerException).Code);
        Assert.Empty(sync.B.Disk);
    }

    [Fact]
    public void A_mirror_looks_again_before_it_deletes_what_the_source_has_not_indexed()
    {
        using var sync = new SimulatedSync(SyncRule.Mirror);
        sync.Write(sync.A, "d", 0, 5);
        var session = sync.Watch();
        var (path, node) = (SyncPath.Parse("d/new"), sync.NewNode());
        sync.A.Put(path, node);
        sync.B.Put(path, node);

        sync.B.Scan();
        sync.Wait(5);

        Assert.Equal(0, session.Status.Totals.Deleted);
        Assert.Equal(sync.A.List(), sync.B.List());
    }

    [Fact]
    public void A_damaged_cursor_is_ignored()
    {
        var bytes = new Cursor(new(1), new(2), "/srv", 3, 4, 4, 5, 6, [SyncPath.Parse("a/b")]).Encode();
        Assert.Equal("a/b", Assert.Single(Cursor.Decode(bytes)!.Pending).ToText());

        // Without its last 18 bytes or its last one, it is a whole cursor of release 448f6733 or ceb5af3c.
        for (var length = 0; length < bytes.Length; length++)
            Assert.Equal(bytes.Length - length is 18 or 1, Cursor.Decode(bytes.AsMemory(0, length)) is not null);
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var damaged = bytes.ToArray();
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            Assert.DoesNotContain(SyncPath.Root, Cursor.Decode(damaged)?.Pending ?? []);
        }
    }
}
