using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Rehearsals;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Rehearsals;

/// <summary>What the owner of a role does while another node rehearses it on the disks that it holds still.</summary>
[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DiskFreezesTests : IAsyncLifetime
{
    private static readonly RoleName Orders = new("orders");
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly PeerFreezeRequest Wanted = new("1.1", 5000);

    private readonly CancellationTokenSource _over = new();
    private readonly MemoryClusterStore _store = new();
    private readonly FakeLeash _leash = new();
    private readonly EventJournal _journal = new(null, NodeClock.Instance, TimeProvider.System, NullLogger<EventJournal>.Instance);
    private readonly ClusterFeed _feed;
    private readonly Task _following;
    private readonly DiskFreezes _freezes;

    public DiskFreezesTests()
    {
        _feed = new ClusterFeed(_store, NodeClock.Instance, TimeProvider.System);
        _following = _feed.RunAsync(_over.Token);
        _freezes = new DiskFreezes(TestRole.Node, _feed, _leash, _journal, TimeProvider.System);
    }

    public Task InitializeAsync() => WriteAsync(PlacementPhase.Assigned);

    public async Task DisposeAsync()
    {
        await _over.CancelAsync();
        await _following;
        await _journal.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Fact]
    public async Task Its_disks_are_held_until_who_rehearses_is_done_and_only_by_their_owner()
    {
        var before = TimeProvider.System.GetTimestamp();
        Assert.False(_freezes.WasHeldSince(Orders, before));

        await _freezes.FreezeAsync(Orders, Wanted, None);
        Assert.Equal(["orders/data"], _leash.Frozen);
        Assert.True(_freezes.WasHeldSince(Orders, TimeProvider.System.GetTimestamp()));
        Assert.Equal("rehearsal.busy", (await Assert.ThrowsAsync<HoldfastException>(() => _freezes.FreezeAsync(Orders, Wanted, None))).Code);
        await _freezes.KeepAsync(Orders, None);
        var ended = await _freezes.ThawAsync(Orders);

        Assert.True(ended.Held, ended.Reason);
        Assert.Empty(_leash.Frozen);
        Assert.True(_freezes.WasHeldSince(Orders, before)); // A probe from before may have waited.
        Assert.False(_freezes.WasHeldSince(Orders, TimeProvider.System.GetTimestamp()));
        Assert.Equal("rehearsal.not-owner", (await Assert.ThrowsAsync<HoldfastException>(() => _freezes.FreezeAsync(Orders, Wanted with { Epoch = "1.2" }, None))).Code);
    }

    [Fact]
    public async Task A_role_that_shall_leave_does_not_wait_and_who_rehearses_hears_that_it_was_for_nothing()
    {
        await _freezes.FreezeAsync(Orders, Wanted, None);

        await WriteAsync(PlacementPhase.Releasing);

        await Wait.UntilAsync(() => _leash.Frozen.Count == 0, "the thaw", TimeSpan.FromSeconds(20));
        Assert.False((await _freezes.ThawAsync(Orders)).Held);
    }

    [Fact]
    public async Task Backups_and_rehearsals_freeze_a_role_in_turn_and_probes_that_waited_for_a_backup_are_excused()
    {
        var before = TimeProvider.System.GetTimestamp();
        var first = await _freezes.BeginBackupAsync(Orders, None);
        Assert.Null(await first.ChangeAsync(["/srv/orders"], None));

        var second = _freezes.BeginBackupAsync(Orders, None);
        Assert.False(second.IsCompleted);
        Assert.Equal("rehearsal.busy", (await Assert.ThrowsAsync<HoldfastException>(() => _freezes.FreezeAsync(Orders, Wanted, None))).Code);
        Assert.False((await _freezes.ThawAsync(Orders)).Held);
        Assert.Equal(["orders/data"], _leash.Frozen);

        await first.EndAsync();
        await (await second).EndAsync();
        Assert.True(_freezes.WasHeldSince(Orders, before));
        Assert.False(_freezes.WasHeldSince(Orders, TimeProvider.System.GetTimestamp()));
    }

    private async Task WriteAsync(PlacementPhase phase)
    {
        var role = TestRole.Declared("data: { type: disk, device: /dev/sdb, target: /srv/orders }");
        var placement = Placement.Unplaced(Orders) with { Phase = phase, Epoch = new Epoch(1, 1), Owner = TestRole.Node, OwnerIncarnation = 1 };
        var status = new RoleStatus { Role = Orders, Node = TestRole.Node, Epoch = new Epoch(1, 1), State = OnlineState.Online, Reason = "" };
        Assert.IsType<CommitOutcome.Committed>(await _store.CommitAsync(new([], [
            new StoreWrite(RegistryKeys.Role(Orders), RegistryJson.Encode(role, RegistryJson.Default.RoleSpec)),
            new StoreWrite(RegistryKeys.Placement(Orders), RegistryJson.Encode(placement, RegistryJson.Default.Placement)),
            new StoreWrite(RegistryKeys.Status(Orders), RegistryJson.Encode(status, RegistryJson.Default.RoleStatus)),
        ]), None));
        await _feed.RefreshAsync(None);
    }
}
