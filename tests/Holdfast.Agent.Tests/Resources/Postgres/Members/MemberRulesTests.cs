using Holdfast.Agent.Resources.Postgres.Members;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Postgres;
using static Holdfast.Agent.Tests.Resources.Postgres.Members.MemberCluster;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class MemberRulesTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly MemberFacts Empty = new(new() { State = DataDirectoryState.Empty });
    private static readonly MemberFacts Stopped = new(Ready);
    private static readonly MemberFacts Diverged = Stopped with { Lineage = Lineage.Diverged };

    private readonly MemberCluster _cluster = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public void Data_is_replaced_only_from_a_running_primary()
    {
        Assert.Equal((MemberAction.Clone, MemberAction.Rejoin), (Next(Empty), Next(Diverged)));

        _cluster.Place(Role, A, 1, PlacementPhase.Released);

        Assert.Equal((MemberAction.Wait, MemberAction.Start), (Next(Empty), Next(Diverged)));
    }

    [Fact]
    public void Nothing_is_rewound_by_a_record_that_a_member_is_ahead_of()
    {
        _cluster.Report(C, MemberState.Standby, timeline: 9);

        Assert.Equal(MemberAction.Start, Next(Diverged));
    }

    // Replication rule 13.
    [Fact]
    public void Foreign_files_and_another_database_are_never_overwritten()
    {
        Assert.Equal(MemberAction.Refuse, Next(new(new() { State = DataDirectoryState.Foreign })));
        Assert.Equal(MemberAction.Refuse, Next(Diverged with { Directory = Ready with { SystemId = "1" } }));
    }

    // Replication rule 10.
    [Fact]
    public void An_interrupted_rewind_is_followed_by_a_clone() =>
        Assert.Equal(MemberAction.Clone, Next(new(new() { State = DataDirectoryState.Interrupted })));

    [Fact]
    public void An_owner_that_lost_its_data_creates_no_empty_database() =>
        Assert.Equal(MemberAction.Refuse, Next(Empty with { IsOwner = true }));

    [Fact]
    public void A_former_primary_starts_again_once_it_has_released_the_role()
    {
        _cluster.Place(Role, B, 2, PlacementPhase.Releasing);
        Assert.Equal(MemberAction.Wait, Next(Stopped));

        _cluster.Place(Role, B, 2, PlacementPhase.Released);
        Assert.Equal(MemberAction.Start, Next(Stopped));
    }

    [Fact]
    public void Maintenance_starts_and_repairs_nothing()
    {
        var view = _cluster.View with { InMaintenance = true };

        Assert.All([Empty, Stopped, Diverged], facts =>
            Assert.Equal(MemberAction.Wait, MemberRules.Next(view, facts).Action)
        );
    }

    [Fact]
    public void A_discarded_synchronous_copy_is_kept_until_it_is_replaced()
    {
        _cluster.Record = _cluster.Record with { Discarded = [CopyOf(B)] };
        _cluster.Report(A, MemberState.Primary, links: [Link(B), Link(C)]);
        Assert.Equal(MemberAction.Start, Next(Stopped));

        _cluster.Record = _cluster.Record with { Synchronous = [CopyOf(C)] };

        Assert.Equal(MemberAction.Clone, Next(Stopped));
    }

    [Fact]
    public void A_damaged_copy_is_replaced_only_when_it_is_discarded()
    {
        var damaged = Stopped with { Directory = Ready with { Problem = "damaged" } };
        Assert.Equal(MemberAction.Refuse, Next(damaged));

        _cluster.Record = _cluster.Record with { Discarded = [CopyOf(B)], Synchronous = [CopyOf(C)] };

        Assert.Equal(MemberAction.Clone, Next(damaged));
        Assert.Equal(CopyOf(B).Id, _cluster.View.Source!.DiscardedCopy);
    }

    [Fact]
    public void A_standby_that_needs_higher_limits_restarts_and_is_not_promoted()
    {
        var paused = Stopped with
        {
            IsRunning = true,
            Sample = new()
            {
                IsPrimary = false,
                SystemId = "",
                Version = "",
                Position = new(2, 1),
                NeedsHigherLimits = true,
            },
        };

        Assert.Equal(
            (MemberAction.Restart, MemberAction.Restart),
            (Next(paused), Next(paused with { IsOwner = true }))
        );
    }

    // Replication rule 12.
    [Fact]
    public void A_standby_advances_the_slots_of_other_members_and_an_absent_member_loses_its_slot()
    {
        var slots = new SlotKeeper();
        Assert.Equal(
            [FakePostgresServer.Lsn, FakePostgresServer.Lsn],
            slots.Wanted(_cluster.View, false, default).Values
        );
        Assert.Equal([null, null], slots.Wanted(_cluster.View, isPrimary: true, default).Values);

        _cluster.Place(Role.On(C), C, 1, PlacementPhase.Released);

        Assert.Equal([A, C], slots.Wanted(_cluster.View, false, SlotKeeper.Expiry / 2).Keys);
        Assert.Equal([A], slots.Wanted(_cluster.View, false, SlotKeeper.Expiry).Keys);
    }

    [Fact]
    public void A_standby_is_stalled_while_it_is_behind_and_flushes_nothing()
    {
        var stalls = new StallDetector();
        var (soon, late) = (StallDetector.ReplaceableLimit, StallDetector.Limit);

        Assert.Equal(2, stalls.Working([Link(A, 10), Link(C, 10)], 20, default).Length);
        Assert.Equal(2, stalls.Working([Link(A, 10), Link(C, 10)], 20, soon).Length);
        Assert.Equal(C, Assert.Single(stalls.Working([Link(A, 10), Link(C, 20)], 20, soon)).Node);
        Assert.Empty(stalls.Working([Link(A, 10)], 20, late));
        Assert.Single(stalls.Working([Link(A, 11)], 20, late));
        Assert.Single(stalls.Working([Link(A, 20)], 20, late * 9));
    }

    private MemberAction Next(MemberFacts facts) => MemberRules.Next(_cluster.View, facts).Action;
}
