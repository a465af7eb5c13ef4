using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Members;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

/// <summary>
/// The store of a database with members a, b and c, and the real keeper of b on a fake server. At first a is the
/// primary on timeline 2 and b its synchronous standby.
/// </summary>
internal sealed class MemberCluster : IClusterStore
{
    public const string SystemId = "7000";
    public static readonly RoleName Role = new("orders");
    public static readonly NodeName A = new("a");
    public static readonly NodeName B = new("b");
    public static readonly NodeName C = new("c");
    public static readonly DataDirectory Ready = new()
    {
        State = DataDirectoryState.Ready,
        SystemId = SystemId,
        CopyId = "copy-b",
    };

    private static readonly DatabaseSecrets Secrets = DatabaseSecrets.Generate(Role, TimeProvider.System.GetUtcNow());

    private readonly MemoryClusterStore _store = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly ClusterFeed _feed;
    private readonly EventJournal _journal;
    private readonly DatabaseMembers _members;

    public MemberCluster(StandbyLossPolicy onLoss = StandbyLossPolicy.Block)
    {
        var clock = new NodeClock();
        _feed = new(_store, clock, TimeProvider.System);
        _journal = new(null, clock, TimeProvider.System, NullLogger<EventJournal>.Instance);
        _members = new(
            new()
            {
                ClusterId = "test",
                StateDirectory = "/nonexistent",
                Feed = _feed,
                Registry = new(this),
                Journal = _journal,
                Clock = clock,
                WasSuspendedSince = _ => false,
                OpenSecrets = (_, _) => Task.FromResult(Secrets),
                CreateServer = _ => Server,
            }
        );
        Declare(
            new()
            {
                Name = Role,
                PossibleOwners = [A, B, C],
                Replication = new() { Resource = new("db"), OnStandbyLoss = onLoss },
                Resources = [new() { Name = new("db"), Type = PostgresKeys.Type }],
            }
        );
        foreach (var node in (NodeName[])[A, B, C])
            AddMember(node);
        Place(Role, A, 1);
        Record = new()
        {
            SystemId = SystemId,
            Primary = CopyOf(A),
            Epoch = new(0, 1),
            Timeline = 2,
            Synchronous = [CopyOf(B)],
        };
        Report(A, MemberState.Primary);
        Report(C, MemberState.Standby);
        _ = _feed.RunAsync(_ending.Token);
    }

    public FakePostgresServer Server { get; } = new(Ready);

    public FakeLeash Leash { get; } = new();

    /// <summary>Gets or sets whether writes of the replication record time out and stay in <see cref="Delayed"/>.</summary>
    public bool DelaysRecords { get; set; }

    public ConcurrentQueue<StoreTransaction> Delayed { get; } = [];

    public MemberView View => MemberView.Of(ViewBuilder.From(Read()), Role, B, TimeProvider.System.GetUtcNow())!;

    public ReplicationRecord Record
    {
        get => View.Record!;
        set => Put(RegistryKeys.Replication(Role), value, RegistryJson.Default.ReplicationRecord);
    }

    public static DataCopy CopyOf(NodeName node) => new(node, $"copy-{node}");

    public static StandbyLink Link(NodeName node, long lsn = FakePostgresServer.Lsn) =>
        new(node, lsn, lsn, true, false);

    /// <summary>Waits for several passes of the keeper, to show that it does nothing.</summary>
    public Task IdleAsync()
    {
        var enough = Server.Samples + 5;
        return Wait.UntilAsync(() => Server.Samples >= enough);
    }

    /// <summary>Lets the first delayed write arrive.</summary>
    public Task<CommitOutcome> CommitDelayedAsync() => _store.CommitAsync(Delayed.First(), default);

    /// <summary>Whether a write wakes the loops that wait for news.</summary>
    public async Task<bool> IsNewsAsync(Action write)
    {
        await SeeAllAsync();
        var before = _feed.Current!.News;
        write();
        await SeeAllAsync();
        return _feed.Current!.News != before;

        Task SeeAllAsync() => Wait.UntilAsync(() => _feed.Trouble is null && _feed.Position == Read().Revision);
    }

    /// <summary>Makes b the primary that stopped cleanly at a position, in a cluster whose nodes are all upgraded.</summary>
    public void StopCleanly(WalPosition position)
    {
        var settings = new Cluster.Settings.ClusterSettings
        {
            Name = "test",
            Id = "test",
            Profile = "lan",
            Format = 3,
            Generation = 0,
        };
        Put(RegistryKeys.Settings, settings, RegistryJson.Default.ClusterSettings);
        Record = Record with { Primary = CopyOf(B), Synchronous = [CopyOf(C)], CleanStop = new(position, []) };
        Server.IsRunning = false;
    }

    public void Declare(RoleSpec spec) => Put(RegistryKeys.Role(Role), spec, RegistryJson.Default.RoleSpec);

    public void Place(RoleName role, NodeName owner, int epoch, PlacementPhase phase = PlacementPhase.Assigned) =>
        Put(
            RegistryKeys.Placement(role),
            Placement.Unplaced(role) with
            {
                Phase = phase,
                Epoch = new(0, epoch),
                Owner = owner,
                OwnerIncarnation = 1,
            },
            RegistryJson.Default.Placement
        );

    public void Report(
        NodeName node,
        MemberState state,
        long lsn = FakePostgresServer.Lsn,
        int timeline = 2,
        ImmutableArray<StandbyLink>? links = null
    ) =>
        Put(
            RegistryKeys.Member(Role, node),
            new MemberReport
            {
                Incarnation = 1,
                State = state,
                At = default,
                SystemId = SystemId,
                CopyId = CopyOf(node).Id,
                Position = new(timeline, lsn),
                Standbys = links ?? [],
            },
            RegistryJson.Default.MemberReport
        );

    public async Task StartMemberAsync()
    {
        await _feed.RefreshAsync(default);
        await Resource(Role.On(B), 1).OnlineAsync(default);
    }

    /// <summary>Assigns the role to b after the loss of a, and starts its resource.</summary>
    public async Task<IResource> FailOverAsync()
    {
        Place(Role.On(A), A, 1, PlacementPhase.Released);
        Place(Role, B, 2);
        await StartMemberAsync();
        var primary = Resource(Role, 2);
        await primary.OnlineAsync(default);
        return primary;
    }

    public IResource Resource(RoleName name, int epoch) =>
        _members.CreateResource(
            new()
            {
                Role = View.Spec with { Name = name },
                Resource = View.Spec.Resources[0],
                Node = B,
                Warrant = new(name.Value, 1, new(0, epoch)),
                Leash = name.Node is null ? Leash : new FakeLeash(),
                Peers = LonelyPeers.Instance,
                Abandoned = _ending.Token,
                LogDirectory = "/nonexistent",
                Time = TimeProvider.System,
                Logger = NullLogger.Instance,
            }
        );

    public Task<StoreView> ReadAsync(string prefix, CancellationToken cancellationToken) =>
        _store.ReadAsync(prefix, cancellationToken);

    public Task<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        if (!DelaysRecords || transaction.Writes[0].Key != RegistryKeys.Replication(Role))
            return _store.CommitAsync(transaction, cancellationToken);
        Delayed.Enqueue(transaction);
        return Task.FromResult<CommitOutcome>(new CommitOutcome.Unknown("timed out"));
    }

    public IAsyncEnumerable<StoreChange> WatchAsync(
        string prefix,
        long afterRevision,
        CancellationToken cancellationToken
    ) => _store.WatchAsync(prefix, afterRevision, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _journal.DisposeAsync();
        await _store.DisposeAsync();
        _ending.Dispose();
    }

    // The store in memory answers synchronously.
    private StoreView Read() => _store.ReadAsync("", default).Result;

    private void Put<T>(string key, T value, JsonTypeInfo<T> type) =>
        _store.CommitAsync(new([], [new(key, RegistryJson.Encode(value, type))]), default).Wait();

    private void AddMember(NodeName node)
    {
        var record = new NodeRecord
        {
            Name = node,
            Kind = NodeKind.Member,
            Voter = true,
            Address = $"{node}.invalid",
            ApiPort = 7443,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "",
        };
        var lease = new LeaseRecord
        {
            Node = node,
            Incarnation = 1,
            Nonce = "nonce",
            Duration = TimeSpan.FromSeconds(4),
            Margin = TimeSpan.FromSeconds(1),
            State = LeaseState.Live,
            BootId = "boot",
        };
        Put(RegistryKeys.Node(node), record, RegistryJson.Default.NodeRecord);
        Put(RegistryKeys.Lease(node), lease, RegistryJson.Default.LeaseRecord);
        Place(Role.On(node), node, 1);
    }
}
