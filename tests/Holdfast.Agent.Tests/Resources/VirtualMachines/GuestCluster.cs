using System.Collections.Concurrent;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

/// <summary>
/// Two nodes with real qemu processes, real certificates and a store in memory. The test plays the planner and the role
/// runner, and can hold back one commit of a migration.
/// </summary>
internal sealed class GuestCluster : IClusterStore
{
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly TempDirectory _directory = new("hfvm");
    private readonly MemoryClusterStore _store = new();
    private readonly CancellationTokenSource _end = new(TimeSpan.FromMinutes(2));
    private readonly ClusterFeed _feed;
    private readonly Task _following;
    private readonly TaskCompletionSource<StoreTransaction> _heldBack = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly ConcurrentQueue<MigrationStage> _tried = new();
    private readonly SwitchoverClock _clock = new();
    private RoleSpec _role = null!;

    public GuestCluster()
    {
        _feed = new(_store, NodeClock.Instance, Time);
        _following = _feed.RunAsync(_end.Token);
        (A, B) = (new(this, "a"), new(this, "b"));
    }

    public string Root => _directory.Path;

    public ClusterAuthority Authority { get; } = ClusterAuthority.Create("test", Time.GetUtcNow());

    public EventJournal Journal { get; } = new(null, NodeClock.Instance, Time, NullLogger<EventJournal>.Instance);

    public GuestNode A { get; }

    public GuestNode B { get; }

    /// <summary>Gets or sets what follows the first disk in the list.</summary>
    public string MoreDisks { get; set; } = "";

    public CancellationToken Token => _end.Token;

    public TimeSpan SwitchoverLimit { get; set; } = SwitchoverClock.Limit;

    /// <summary>Gets or sets the stages whose commits time out without reaching the store.</summary>
    public MigrationStage[] HeldBackStages { get; set; } = [];

    /// <summary>Gets the first commit that was held back.</summary>
    public Task<StoreTransaction> HeldBack => _heldBack.Task.WaitAsync(Token);

    public Placement Placement => _feed.Current!.View.Placements[_role.Name].Value;

    public CountingGuest Guest => CountingGuest.Read(Path.Join(Root, "disk.img"));

    /// <summary>Boots the guest on node a.</summary>
    public async Task StartAsync(
        string keys = "memory: 16M",
        bool isCounting = true,
        string script = CountingGuest.Script
    )
    {
        Assert.Equal(0, (await FakeLeash.ExecuteAsync("sh", "-ec", $"cd {Root}\n{script}")).ExitCode);
        await DeclareAsync(keys);
        var view = Scene.Of("a", "b").Role("orders").OwnedBy("orders", "a").View;
        await WriteAsync([
            new(RegistryKeys.Settings, RegistryJson.Encode(view.Settings!, RegistryJson.Default.ClusterSettings)),
            Write(view.Placements[_role.Name].Value),
            .. view.Nodes.Select(node => new StoreWrite(
                RegistryKeys.Node(node.Key),
                RegistryJson.Encode(node.Value.Value with { Address = "127.0.0.1" }, RegistryJson.Default.NodeRecord)
            )),
        ]);
        await A.RestartAgentAsync();
        await B.RestartAgentAsync();
        await A.Resource().OnlineAsync(Token);
        if (isCounting)
            await CountsAsync();
    }

    public Task RequestAsync(GuestNode target) =>
        PlaceAsync(
            Placement with
            {
                Migration = new(_feed.Current!.View.Revision, target.Name, 1, ChangeKind.PlannedMove),
            }
        );

    /// <summary>Stops the source's qemu and assigns the role, as its runner does after a handover.</summary>
    public async Task ReleaseAsync(GuestNode source, GuestNode target)
    {
        await source.Resource().OfflineAsync(Token);
        await PlaceAsync(
            Placement with
            {
                Phase = PlacementPhase.Assigned,
                Owner = target.Name,
                Epoch = Placement.Epoch.Next(1),
                Target = null,
            }
        );
    }

    public async Task MigrateAsync(GuestNode source, GuestNode target)
    {
        await RequestAsync(target);
        await ReachesAsync(MigrationStage.HandedOver);
        await ReleaseAsync(source, target);
        await target.Resource().OnlineAsync(Token);
        await CountsAsync();
    }

    /// <summary>Changes the declaration without restarting the guest.</summary>
    public Task DeclareAsync(string keys)
    {
        _role = TestRole.Of(
            $"{{ type: virtual-machine, accel: tcg, cpus: 1, disks: [{Root}/disk.img{MoreDisks}], {keys} }}"
        );
        return WriteAsync([
            new(RegistryKeys.Role(_role.Name), RegistryJson.Encode(_role, RegistryJson.Default.RoleSpec)),
        ]);
    }

    public Task PlaceAsync(Placement next) => WriteAsync([Write(next)]);

    public async Task<CommitOutcome> DeliverAsync(StoreTransaction late) => await _store.CommitAsync(late, Token);

    public async Task ReachesAsync(MigrationStage stage)
    {
        await Wait.UntilAsync(() => Placement.Migration!.Stage == stage || !Placement.Migration.IsPending());
        Assert.True(Placement.Migration!.Stage == stage, $"{Placement.Migration}");
    }

    public Task ExpireSwitchoverAsync() => _clock.ExpireAsync(Token);

    public bool WasTried(MigrationStage stage) => _tried.Contains(stage);

    /// <summary>Waits for many tries of a commit that is held back, to show that nothing else happens.</summary>
    /// <remarks>They take longer than the second for which a source waits before it takes its guest back.</remarks>
    public Task RetriesAsync(MigrationStage stage) =>
        Wait.UntilAsync(() => _tried.Count(tried => tried == stage) >= 15);

    public Task CountsAsync()
    {
        var before = Guest.Count;
        return Wait.ForDataAsync(() => Guest.Count >= before + 3, "the guest to keep counting");
    }

    public Task<StoreView> ReadAsync(string prefix, CancellationToken cancellationToken) =>
        _store.ReadAsync(prefix, cancellationToken);

    public Task<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        var next = RegistryJson.Decode(transaction.Writes.Single().Value!.Value, RegistryJson.Default.Placement);
        if (!HeldBackStages.Contains(next.Migration!.Stage))
            return _store.CommitAsync(transaction, cancellationToken);
        _tried.Enqueue(next.Migration.Stage);
        _heldBack.TrySetResult(transaction);
        return Task.FromResult<CommitOutcome>(new CommitOutcome.Unknown("timed out"));
    }

    public IAsyncEnumerable<StoreChange> WatchAsync(
        string prefix,
        long afterRevision,
        CancellationToken cancellationToken
    ) => _store.WatchAsync(prefix, afterRevision, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await A.DisposeAsync();
        await B.DisposeAsync();
        await Task.WhenAny(_following);
        await Journal.DisposeAsync();
        await _store.DisposeAsync();
        _end.Dispose();
        _directory.Dispose();
    }

    private static StoreWrite Write(Placement placement) =>
        new(RegistryKeys.Placement(placement.Role), RegistryJson.Encode(placement, RegistryJson.Default.Placement));

    private async Task WriteAsync(StoreWrite[] writes)
    {
        await _store.CommitAsync(new([], [.. writes]), Token);
        await _feed.RefreshAsync(Token);
    }

    internal sealed class GuestNode : IAsyncDisposable
    {
        private readonly GuestCluster _cluster;
        private CancellationTokenSource _agent = new();
        private Task _loop = Task.CompletedTask;
        private LiveMigrations? _migrations;

        public GuestNode(GuestCluster cluster, string name)
        {
            (_cluster, Name) = (cluster, new(name));
            Keys = new(Path.Join(cluster.Root, name));
            Certify(name, cluster.Authority);
        }

        public NodeName Name { get; }

        public NodeKeys Keys { get; }

        public GuestBackups Backups { get; private set; } = null!;

        public QemuLeash Leash { get; } = new();

        public ResourceContext Context =>
            ContextOf(
                _cluster._role,
                _cluster._role.Resources[0],
                new("orders", 1, _cluster.Placement.Epoch.ToLeash())
            );

        public void Certify(string name, ClusterAuthority issuer)
        {
            using var certificate = issuer.Sign(Keys.Request(new(name)), new(name), "127.0.0.1", Time.GetUtcNow());
            Keys.Install(
                _cluster.Authority.Certificate.ExportCertificatePem(),
                certificate.ExportCertificatePem(),
                new byte[32],
                null
            );
        }

        public IResource Resource() => TestRole.Create(Context);

        public async Task<string> StateAsync()
        {
            var unit = new GuestUnit(Context);
            using var qemu = await unit.ConnectAsync(unit.ControlSocket, _cluster.Token);
            return await qemu.StateAsync(_cluster.Token);
        }

        public async Task StopAgentAsync()
        {
            await _agent.CancelAsync();
            await Task.WhenAny(_loop);
        }

        public async Task RestartAgentAsync()
        {
            await StopAgentAsync();
            _agent.Dispose();
            _agent = new();
            _migrations = new(
                new()
                {
                    Node = Name,
                    Feed = _cluster._feed,
                    Registry = new(_cluster),
                    Journal = _cluster.Journal,
                    Time = _cluster._clock,
                    Backups = Backups = new(new(Path.Join(_cluster.Root, $"scratch-{Name}")), Time),
                    Keys = Keys,
                    IncarnationFor = _ => 1,
                    CreateContext = ContextOf,
                    SwitchoverLimit = _cluster.SwitchoverLimit,
                }
            );
            _loop = _migrations.RunAsync(_agent.Token);
        }

        public async ValueTask DisposeAsync()
        {
            await StopAgentAsync();
            await Leash.DisposeAsync();
            _agent.Dispose();
        }

        private ResourceContext ContextOf(RoleSpec role, ResourceSpec resource, Warrant warrant) =>
            TestRole.Context(role, Leash, node: Name.Value) with
            {
                Resource = resource,
                Warrant = warrant,
                LogDirectory = Path.Join(_cluster.Root, Name.Value),
                RunDirectory = _cluster.Root,
                Migrations = _migrations,
                HandedOver = true,
            };
    }
}
