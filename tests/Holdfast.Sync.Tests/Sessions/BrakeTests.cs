using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Simulation;

namespace Holdfast.Sync.Tests.Sessions;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class BrakeTests
{
    [Theory]
    [InlineData(5, 4, 0, 0, null)]
    [InlineData(2, 2, 0, 0, null)]
    [InlineData(3, 3, 0, 0, HoldReason.MassDeletion)]
    [InlineData(3, 0, 3, 0, null)]
    [InlineData(20, 10, 0, 0, null)]
    [InlineData(20, 11, 0, 0, HoldReason.MassDeletion)]
    [InlineData(20, 0, 11, 0, HoldReason.MassDeletion)]
    [InlineData(500_000, 1000, 0, 0, null)]
    [InlineData(500_000, 1001, 0, 0, HoldReason.MassDeletion)]
    [InlineData(99, 0, 0, 99, null)]
    [InlineData(200, 0, 0, 101, HoldReason.MassOverwrite)]
    [InlineData(500_000, 0, 0, 100_000, null)]
    public void The_defaults_catch_mass_changes_but_not_everyday_work(
        int files,
        int deleted,
        int emptied,
        int overwritten,
        HoldReason? expected
    ) => Assert.Equal(expected, Brake.Check(new(), new(deleted, emptied, overwritten), default, files, sourceFiles: 1));

    [Fact]
    public void A_held_run_changes_nothing_until_it_is_confirmed()
    {
        using var sync = Synced(SyncRule.Mirror, files: 1);
        var before = sync.B.List();
        SimulatedSync.Delete(sync.A, "d", 0, 1);
        sync.A.Put(SyncPath.Parse("new"), Node.Directory);

        var error = Assert.Throws<SyncHeldException>(sync.RunOnce);
        var again = Assert.Throws<SyncHeldException>(sync.RunOnce);

        Assert.Equal(
            ("sync.mass-change", HoldReason.EmptySource, error.Hold.Id),
            (error.Code, error.Hold.Reason, again.Hold.Id)
        );
        Assert.Equal(before, sync.B.List());
        sync.Options = sync.Options with { Brake = new() { Enabled = false } };
        sync.RunOnce();
        Assert.Equal(sync.A.List(), sync.B.List());
    }

    [Fact]
    public void Deletions_that_trickle_in_are_all_held_and_released_when_the_files_return()
    {
        using var sync = Synced(SyncRule.Mirror, files: 40);
        var (session, before, files) = (sync.Watch(), sync.B.List(), sync.A.Disk.ToList());

        for (var i = 0; i < 30; i++)
        {
            SimulatedSync.Delete(sync.A, "d", i, 1);
            sync.Wait(0.5);
        }

        sync.Wait(3600);
        Assert.Equal(SyncState.Paused, session.Status.State);
        Assert.Equal(before, sync.B.List());
        foreach (var (path, node) in files)
            sync.A.Disk[path] = node;
        sync.A.Scan();
        sync.Wait(5);
        Assert.Equal(SyncState.Idle, session.Status.State);
    }

    [Fact]
    public void Slow_deletions_add_up_but_short_lived_files_do_not()
    {
        using var sync = Synced(SyncRule.Mirror, files: 20);
        var session = sync.Watch();
        for (var i = 100; i < 130; i++)
        {
            sync.Write(sync.A, "d", i, 1);
            sync.Wait(1);
            SimulatedSync.Delete(sync.A, "d", i, 1);
            sync.Wait(3);
        }

        Assert.Equal((SyncState.Idle, 30), (session.Status.State, session.Status.Totals.Deleted));
        sync.Wait(700);
        for (var i = 0; i < 15; i++)
        {
            SimulatedSync.Delete(sync.A, "d", i, 1);
            sync.Wait(3);
        }

        // The window must not expire under a hold.
        sync.Wait(700);
        sync.Write(sync.A, "d", 200, 1, size: 11);
        sync.Wait(5);
        Assert.Equal((SyncState.Paused, 10), (session.Status.State, sync.B.State.Files));
    }

    [Fact]
    public void A_hold_from_slow_deletions_outlasts_its_session_until_it_is_decided()
    {
        using var sync = Synced(SyncRule.Mirror, files: 20);
        var session = sync.Watch();
        for (var i = 0; i < 11; i++)
        {
            SimulatedSync.Delete(sync.A, "d", i, 1);
            sync.Wait(3);
        }

        var shown = session.Status.Hold!;
        sync.StopWatching();
        Assert.Throws<SyncHeldException>(sync.RunOnce);
        session = sync.Watch();

        Assert.Equal((shown.Id, 10), (session.Status.Hold?.Id, sync.B.State.Files));
        Assert.Equal(
            "The sync would delete or empty 1 of 10 files in b. It deleted or overwrote 10 there shortly before.",
            session.Status.WaitReason
        );
        SimulatedSync.Delete(sync.A, "d", 11, 1);
        Assert.True(session.Confirm(shown.Id));
        sync.Wait(10);
        sync.StopWatching();
        SimulatedSync.Delete(sync.A, "d", 12, 1);
        Assert.Equal(1, sync.RunOnce().Totals.Deleted);
    }

    [Fact]
    public void Files_that_are_slowly_replaced_under_new_names_add_up()
    {
        using var sync = Synced(SyncRule.Mirror, files: 120);
        var session = sync.Watch();
        for (var i = 0; i < 110; i++)
        {
            sync.Write(sync.A, "encrypted", i, 1);
            SimulatedSync.Delete(sync.A, "d", i, 1);
            sync.Wait(3);
        }

        Assert.Equal((HoldReason.MassOverwrite, 99), (session.Status.Hold?.Reason, session.Status.Totals.Deleted));
    }

    [Fact]
    public void A_rejection_covers_the_deletions_that_joined_the_plan_after_it_was_shown()
    {
        using var sync = Synced(SyncRule.MultiWay, files: 100);
        var (session, before) = (sync.Watch(), sync.B.List());
        SimulatedSync.Delete(sync.A, "d", 0, 60);
        sync.Wait(5);
        var shown = session.Status.Hold!;
        SimulatedSync.Delete(sync.A, "d", 60, 5);
        sync.Wait(5);

        Assert.True(session.Reject(shown.Id));
        sync.Wait(10);

        Assert.Equal(before, sync.A.List());
        Assert.Equal(before, sync.B.List());
    }

    [Fact]
    public void Deletions_that_go_on_after_a_rejection_are_held_but_edits_pass()
    {
        using var sync = Synced(SyncRule.MultiWay, files: 100);
        var session = sync.Watch();
        SimulatedSync.Delete(sync.A, "d", 0, 60);
        sync.Wait(5);
        Assert.True(session.Reject(session.Status.Hold!.Id));
        sync.Wait(10);
        sync.Write(sync.A, "d", 99, 1, size: 20);
        sync.Wait(5);
        Assert.Equal(sync.A.List(), sync.B.List());

        SimulatedSync.Delete(sync.A, "d", 60, 2);
        sync.Wait(3600);

        Assert.Equal((2, true), (session.Status.Hold?.Deletions, session.Status.Hold?.FollowsRejection));
        Assert.Equal(100, sync.B.State.Files);
    }

    [Fact]
    public void A_mirror_holds_rejected_deletions_again_when_it_compares_all_paths()
    {
        using var sync = Synced(SyncRule.Mirror, files: 14);
        var session = sync.Watch();
        SimulatedSync.Delete(sync.A, "d", 0, 11);
        sync.Wait(5);
        Assert.True(session.Reject(session.Status.Hold!.Id));
        sync.Wait(10);
        sync.StopWatching();
        sync.Write(sync.A, "d", 0, 3, size: 20);
        sync.RunOnce();

        sync.Options = sync.Options with { Transfer = new(new([])) };

        Assert.Equal(8, Assert.Throws<SyncHeldException>(sync.RunOnce).Hold.Deletions);
        Assert.Equal(14, sync.B.State.Files);
    }

    [Fact]
    public void The_rest_of_an_interrupted_rejection_is_held_again()
    {
        // The symlinks return at once, and the file takes 100 seconds.
        using var sync = Synced(SyncRule.MultiWay, files: 5);
        for (var i = 5; i < 20; i++)
            sync.A.Put(SyncPath.Parse($"d/{i}"), sync.NewNode(0, EntryKind.Symlink));
        sync.Write(sync.A, "large", 0, 1, size: 100_000_000);
        var (session, before) = (sync.Watch(), sync.A.List());
        SimulatedSync.Delete(sync.A, "d", 5, 15);
        SimulatedSync.Delete(sync.A, "large", 0, 1);
        sync.Wait(5);
        session.BandwidthLimit = 1000;
        Assert.True(session.Reject(session.Status.Hold!.Id));
        sync.Wait(20);
        Assert.Equal(20, sync.A.State.Files);

        session = sync.Watch();

        Assert.Equal(before, sync.B.List());
        Assert.True(session.Reject(session.Status.Hold!.Id));
        sync.Wait(10);
        Assert.Equal(before, sync.A.List());
        sync.StopWatching();
        SimulatedSync.Delete(sync.A, "d", 0, 1);
        Assert.Equal(1, sync.RunOnce().Totals.Deleted);
    }

    [Fact]
    public void A_plan_that_missed_a_decision_is_not_released()
    {
        var context = new SessionContext(new() { Rule = SyncRule.Mirror, Endpoints = [] });
        var slot = new EndpointSlot(context, new("a", _ => throw new NotSupportedException()), 0);
        var route = new Route(context, new(slot, slot));
        using var sync = Synced(SyncRule.Mirror, files: 1);
        SimulatedSync.Delete(sync.A, "d", 0, 1);
        var hold = Assert.Throws<SyncHeldException>(sync.RunOnce).Hold;
        context.Holds.Hold(route, hold, [1], [], generation: 0);

        Assert.True(context.Holds.Decide(hold.Id, confirm: false));

        Assert.False(context.Holds.TryRelease(route, generation: 0));
        Assert.True(context.Holds.TryRelease(route, context.Holds.Generation));
    }

    [Fact]
    public void Renamed_symlinks_are_no_mass_deletion_but_deleted_ones_are()
    {
        using var sync = Synced(SyncRule.Mirror, files: 1);
        sync.Options = sync.Options with { Brake = new() { MaxDeletions = 10 } };
        for (var i = 1; i <= 20; i++)
            sync.A.Put(SyncPath.Parse($"d/{i}"), sync.NewNode(0, EntryKind.Symlink));
        var session = sync.Watch();

        foreach (var (path, node) in sync.A.Remove(SyncPath.Parse("d")))
            sync.A.Disk[SyncPath.Parse($"e{path.ToText()[1..]}")] = node;
        sync.A.Scan();
        sync.Wait(5);
        Assert.Equal(sync.A.List(), sync.B.List());

        sync.A.Put(SyncPath.Parse("other"), sync.NewNode(0, EntryKind.Symlink));
        SimulatedSync.Delete(sync.A, "e", 1, 20);
        sync.Wait(5);
        Assert.Equal(20, session.Status.Hold?.Deletions);
    }

    [Fact]
    public void A_confirmation_covers_what_was_shown_at_every_destination_and_nothing_later()
    {
        using var sync = Synced(SyncRule.Mirror, files: 100, endpoints: 3);
        var session = sync.Watch();
        SimulatedSync.Delete(sync.A, "d", 0, 60);
        sync.Wait(5);
        var shown = session.Status.Hold!;
        SimulatedSync.Delete(sync.A, "d", 60, 40);

        Assert.False(session.Confirm("0123"));
        Assert.True(session.Confirm(shown.Id));
        sync.Wait(5);

        var next = session.Status.Hold!;
        Assert.Equal((60, 40, 100), (shown.Deletions, next.Deletions, sync.C.State.Files));
        Assert.True(session.Confirm(next.Id));
        sync.Wait(5);
        Assert.Equal((SyncState.Idle, 0, 0), (session.Status.State, sync.B.State.Files, sync.C.State.Files));
    }

    [Theory]
    [InlineData(SyncRule.MultiWay)]
    [InlineData(SyncRule.Mirror)]
    public void Rejecting_keeps_the_files_and_restores_them_where_the_rule_allows(SyncRule rule)
    {
        using var sync = Synced(rule, files: 200, endpoints: 3);
        var (session, before) = (sync.Watch(), sync.B.List());
        SimulatedSync.Delete(sync.A, "d", 0, 50);
        sync.Write(sync.A, "d", 50, 100, size: 20);
        var damaged = sync.A.List();
        sync.Wait(5);

        Assert.Equal(HoldReason.MassOverwrite, session.Status.Hold!.Reason);
        Assert.True(session.Reject(session.Status.Hold.Id));
        sync.Wait(10);

        Assert.Equal(SyncState.Idle, session.Status.State);
        Assert.Equal(rule == SyncRule.MultiWay ? before : damaged, sync.A.List());
        Assert.Equal(before, sync.B.List());
        Assert.Equal(before, sync.C.List());
    }

    [Fact]
    public void Files_that_the_source_never_had_count_although_it_has_their_content()
    {
        using var sync = new SimulatedSync(SyncRule.Mirror);
        sync.Write(sync.A, "current", 0, 20);
        foreach (var (path, node) in sync.A.Disk.Where(item => item.Value.Kind == EntryKind.File))
            sync.B.Put(SyncPath.Parse($"archive/{path}"), node);

        var hold = Assert.Throws<SyncHeldException>(sync.RunOnce).Hold;

        Assert.Equal((20, "archive/current/0"), (hold.Deletions, hold.Examples[0].ToText()));
    }

    [Theory]
    [InlineData(50, 1, null)]
    [InlineData(8, 5, HoldReason.ReplacedRoot)]
    public void A_rebuilt_source_is_judged_by_the_share_of_files_that_it_lacks(
        int files,
        int lacking,
        HoldReason? expected
    )
    {
        using var sync = Synced(SyncRule.Mirror, files);
        SimulatedSync.Delete(sync.A, "d", 0, lacking);
        sync.A.LoseIndex();

        Assert.Equal(expected, ((SyncHeldException?)Record.Exception(sync.RunOnce))?.Hold.Reason);
    }

    [Fact]
    public void Renaming_every_file_is_no_mass_deletion()
    {
        using var sync = Synced(SyncRule.Mirror, files: 1500);
        foreach (var (path, node) in sync.A.Remove(SyncPath.Parse("d")))
            sync.A.Disk[SyncPath.Parse($"e{path.ToText()[1..]}")] = node;

        var status = sync.RunOnce();

        Assert.Equal((1500, 0), (status.Totals.Renamed, status.BytesTransferred));
        Assert.Equal(sync.A.List(), sync.B.List());
    }

    private static SimulatedSync Synced(SyncRule rule, int files, int endpoints = 2)
    {
        var sync = new SimulatedSync(rule, endpoints);
        sync.Write(sync.A, "d", 0, files);
        sync.RunOnce();
        return sync;
    }
}
