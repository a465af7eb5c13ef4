using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.ReplicatedDisks;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class DiskServiceTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly MemoryClusterStore _memory = new();
    private readonly EventJournal _journal = new(
        null,
        NodeClock.Instance,
        TimeProvider.System,
        NullLogger<EventJournal>.Instance
    );
    private readonly FakeNodes _nodes = new();
    private readonly ClusterFeed _feed;
    private readonly DiskStore _store;
    private readonly DiskService _disks;
    private readonly DiskProvisioner _provisioner;

    public DiskServiceTests()
    {
        _feed = new(_memory, NodeClock.Instance, TimeProvider.System);
        _store = new(_memory, _feed, _journal, TimeProvider.System);
        _disks = new(_store, _nodes, TimeProvider.System);
        _provisioner = new(_store, _disks, _nodes, TimeProvider.System);
    }

    public Task InitializeAsync() => LoadAsync(DiskScene.With(ReplicaState.Current, ReplicaState.Outdated));

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _journal.DisposeAsync();
        await _memory.DisposeAsync();
    }

    [Fact]
    public async Task A_new_disk_is_formatted_on_its_smaller_device_and_gets_a_free_port()
    {
        await _provisioner.CreateAsync(new("new", [At("a"), At("b", "/dev/small")]), default);

        Assert.Equal(["b ext4", "a "], _nodes.Initialized);
        Assert.Equal("a Outdated, b Current", States("new"));
        Assert.Equal(7901, _store.View.FindDisk("new")!.Port);
    }

    [Fact]
    public async Task Nothing_is_initialized_for_a_request_that_cannot_work()
    {
        DiskLocation[] adopted =
        [
            At("a") with
            {
                Metadata = "/dev/m",
            },
            At("b", "/dev/small") with
            {
                Metadata = "/dev/m",
            },
        ];

        await RefusedAsync("already exists", _provisioner.CreateAsync(new("data", [At("a"), At("b")]), default));
        await RefusedAsync("different nodes", _provisioner.CreateAsync(new("new", [At("a"), At("a")]), default));
        await RefusedAsync("metadata", _provisioner.CreateAsync(new("new", [At("a"), At("b")], Adopt: true), default));
        await RefusedAsync("too small", _provisioner.CreateAsync(new("new", adopted, Adopt: true), default));
        await RefusedAsync("too small", _provisioner.ReplaceAsync("data", new("b", At("b", "/dev/small")), default));

        Assert.Empty(_nodes.Initialized);
    }

    [Fact]
    public async Task The_only_current_copy_is_never_given_up()
    {
        await RefusedAsync("is not current", _provisioner.ReplaceAsync("data", new("a", At("c")), default));
        await RefusedAsync("is not current", _disks.RepairAsync("data", "a", default));
        await RefusedAsync("uses disk", _disks.DeleteAsync("data", default));

        await _provisioner.ReplaceAsync("data", new("b", At("c")), default);

        Assert.Equal("a Current, c Outdated", States("data"));
    }

    [Fact]
    public async Task A_dry_run_refuses_what_the_request_would_and_changes_nothing()
    {
        var disks = new DiskService(_store, _nodes, TimeProvider.System) { IsDryRun = true };
        var provisioner = new DiskProvisioner(_store, disks, _nodes, TimeProvider.System);

        await RefusedAsync("has a current copy", disks.PromoteAsync("data", "b", default));
        await RefusedAsync("is not current", provisioner.ReplaceAsync("data", new("a", At("c")), default));
        Assert.StartsWith("Would give up", await provisioner.ReplaceAsync("data", new("b", At("c")), default));
        Assert.StartsWith("Would create", await provisioner.CreateAsync(new("new", [At("a"), At("c")]), default));

        Assert.Null(_store.View.FindDisk("new"));
        Assert.Empty(_nodes.Initialized);
        Assert.Equal("a Current, b Outdated", States("data"));
    }

    [Fact]
    public async Task A_promotion_is_forced_only_for_a_consistent_copy_whose_current_peer_is_down()
    {
        await RefusedAsync("has a current copy", _disks.PromoteAsync("data", "b", default));
        await LoadAsync(
            DiskScene
                .With(ReplicaState.Current, ReplicaState.Outdated)
                .Lease("a", lease => lease with { State = LeaseState.Ended })
        );
        _nodes.Disk = DrbdDisk.Inconsistent;
        await RefusedAsync("did not finish", _disks.PromoteAsync("data", "b", default));
        _nodes.Disk = DrbdDisk.Consistent;

        Assert.Contains("are lost", await _disks.PromoteAsync("data", "b", default));
        Assert.Equal("a Outdated, b Current", States("data"));
    }

    [Fact]
    public async Task A_copy_that_DRBD_calls_outdated_can_be_forced_and_its_rival_then_proves_nothing()
    {
        _nodes.Disk = DrbdDisk.Outdated;
        var scene = DiskScene
            .With(ReplicaState.Current, ReplicaState.Outdated)
            .Lease("a", lease => lease with { State = LeaseState.Ended });
        await LoadAsync(scene);
        await RefusedAsync("needs record format 5", _disks.PromoteAsync("data", "b", default));
        await LoadAsync(Upgraded(scene));

        await _disks.PromoteAsync("data", "b", default);

        Assert.True(
            _store.View.FindDisk("data")!.Copies
                is [{ Mark: null, IsChecked: false }, { ForcedState: DrbdDisk.Outdated }]
        );
    }

    [Theory]
    [InlineData("/dev/sdc", true)]
    [InlineData("/dev/small", false)]
    public async Task The_first_resync_is_short_only_if_both_devices_were_zeroed(string device, bool isZeroed)
    {
        await LoadAsync(Upgraded(DiskScene.With(ReplicaState.Current, ReplicaState.Current)));

        await _provisioner.CreateAsync(new("new", [At("a", device), At("b")]), default);

        Assert.Equal(isZeroed, _store.View.FindDisk("new")!.Copies[1].IsZeroed);
    }

    [Fact]
    public async Task A_resync_can_be_paused_resumed_and_given_a_rate()
    {
        await LoadAsync(Upgraded(DiskScene.With(ReplicaState.Current, ReplicaState.Outdated)));
        await RefusedAsync("from 1MiB", _disks.SetRateAsync("data", "5", default));

        await _disks.SetRateAsync("data", "500MiB", default);
        await _disks.PauseAsync("data", default);

        var paused = await _disks.DescribeAsync("data", default);
        Assert.Equal((ResyncPauseCause.Requested, 500L << 20), (paused.ResyncPause, paused.ResyncRate));
        Assert.Contains(paused.Problems, problem => problem.Contains("disk resume data", StringComparison.Ordinal));
        await _disks.ResumeAsync("data", default);
        Assert.Null(_store.View.FindDisk("data")!.Pause);
        await LoadAsync(Upgraded(DiskScene.With(ReplicaState.Current, ReplicaState.Current)));
        await RefusedAsync("no outdated copy", _disks.PauseAsync("data", default));
    }

    [Theory]
    [InlineData("disks/data")]
    [InlineData("placements/files")]
    public async Task A_commit_fails_after_the_record_or_the_placement_was_written(string key)
    {
        var view = _store.View;
        var stored = (await _memory.ReadAsync("", default)).Records[key];
        await _memory.CommitAsync(new([], [new(key, stored.Value)]), default);

        Assert.False(await _store.TryCommitAsync(view, "data", view.FindDisk("data"), default));
    }

    [Theory]
    [InlineData(true, ReplicaState.Current)]
    [InlineData(false, ReplicaState.Unconfirmed)]
    public async Task Only_a_store_that_moved_without_loss_keeps_a_copy_current(bool lossless, ReplicaState expected)
    {
        var rebirth = new StoreRebirth(new("a"), 99) { Lossless = lossless };

        var stored = rebirth.Records(await _memory.ReadAsync("", default))["disks/data"];

        Assert.Equal(expected, RegistryJson.Decode(stored, RegistryJson.Default.DiskRecord).AsOf(99).Copies[0].State);
    }

    private static Scene Upgraded(Scene scene) =>
        scene with
        {
            View = scene.View with { Settings = scene.View.Settings! with { Format = DiskRecord.EvidenceFormat } },
        };

    private static DiskLocation At(string node, string device = "/dev/sdc") => new(node, device, null, $"fd00::{node}");

    private static async Task RefusedAsync(string text, Task request) =>
        Assert.Contains(text, (await Assert.ThrowsAsync<HoldfastException>(() => request)).Message);

    private string States(string name) =>
        string.Join(", ", _store.View.FindDisk(name)!.Copies.Select(copy => $"{copy.Node} {copy.State}"));

    private async Task LoadAsync(Scene scene)
    {
        var (view, json) = (scene.View, RegistryJson.Default);
        await _memory.CommitAsync(
            new(
                [],
                [
                    Write(RegistryKeys.Settings, view.Settings!, json.ClusterSettings),
                    Write("disks/data", view.FindDisk("data")!, json.DiskRecord),
                    Write("roles/files", view.RoleOfDisk("data")!, json.RoleSpec),
                    Write("placements/files", scene.PlacementOf("files"), json.Placement),
                    .. view.Nodes.Select(node => Write(RegistryKeys.Node(node.Key), node.Value.Value, json.NodeRecord)),
                    .. view.Leases.Select(lease =>
                        Write(RegistryKeys.Lease(lease.Key), lease.Value.Value, json.LeaseRecord)
                    ),
                ]
            ),
            default
        );
        await _feed.RefreshAsync(default);

        static StoreWrite Write<T>(string key, T value, JsonTypeInfo<T> type) =>
            new(key, RegistryJson.Encode(value, type));
    }

    private sealed class FakeNodes : IReplicaNodes
    {
        public List<string> Initialized { get; } = [];

        public DrbdDisk Disk { get; set; } = DrbdDisk.UpToDate;

        public Task<ReplicaSurvey> SurveyAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken)
        {
            var copy = order.Disk.On(node)!;
            return Task.FromResult(new ReplicaSurvey(copy, copy.Device == "/dev/small" ? 50 : 100, 512, null));
        }

        public Task<bool> TryZeroAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken) =>
            Task.FromResult(order.Disk.On(node)!.Device != "/dev/small");

        public Task InitializeAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken)
        {
            Initialized.Add($"{node} {order.FileSystem}");
            return Task.CompletedTask;
        }

        public Task<long> GrowAsync(NodeName node, DiskRecord disk, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<DiskActivity?> FindActivityAsync(
            NodeName node,
            DiskRecord disk,
            CancellationToken cancellationToken
        ) => Task.FromResult<DiskActivity?>(new(false, DrbdLink.Connected, Disk, false, 100, 0, null));
    }
}
