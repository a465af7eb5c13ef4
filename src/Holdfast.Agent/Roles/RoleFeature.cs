using Holdfast.Agent.Etcd;
using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Probes;
using Holdfast.Agent.Rehearsals;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Members;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Agent.Scheduling;
using Holdfast.Agent.Secrets;
using Holdfast.Agent.Vaults;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Leash.Protocol;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Roles;

/// <summary>Runs the roles that are placed on this node.</summary>
internal sealed class RoleFeature : IAgentFeature, IDisposable
{
    private readonly NodeContext _node;
    private readonly ProbeRunner _probes;
    private readonly RoleRunner _runner;
    private readonly NodeShutdown _shutdown;
    private readonly DeviceClaimKeeper _claimKeeper;
    private readonly DataGuard _dataGuard;
    private readonly DatabaseMembers _databases;
    private readonly LiveMigrations _migrations;
    private bool _adoptedAny;

    public RoleFeature(
        NodeContext node,
        LeaseFeature leases,
        PlanningFeature planning,
        OperationsFeature operations,
        MembershipFeature membership,
        JobFeature jobs,
        RehearsalFeature rehearsals,
        VaultFeature vaults,
        SecretFeature secrets,
        PeerFeature peers
    )
    {
        _node = node;
        _probes = new ProbeRunner(node.Time);
        DatabaseSecrets = new(
            node.Local.RetryingRegistry,
            stop =>
                node.Local.Keys is null
                    ? Task.FromResult((node.Local.SealingKey, 0L))
                    : membership.ClusterKeys.CurrentAsync(stop),
            node.Time
        );
        _databases = new(
            new()
            {
                ClusterId = node.Local.Identity.ClusterId,
                StateDirectory = node.Options.StateDirectory,
                Feed = node.Feed,
                Registry = node.Registry,
                Journal = node.Journal,
                Clock = node.Clock,
                WasSuspendedSince = leases.Keeper.WasSuspendedSince,
                OpenSecrets = DatabaseSecrets.GetOrCreateAsync,
                CreateServer = options => new PostgresServer(options),
            }
        );
        GuestBackups = new(new(Path.Join(node.Options.StateDirectory, "vm-scratch")), node.Time);
        _migrations = CreateMigrations(node, leases.Keeper, GuestBackups);
        var claims = new DeviceClaims(node.Registry.Store, node.Feed, node.Time);
        _claimKeeper = new DeviceClaimKeeper(node.Name, claims, node.Feed, node.Leash);
        _dataGuard = new(node.Name, node.Registry.Store, node.Feed, node.Time);
        Replicas = CreateReplicas(node, membership);
        var context = new RoleRunContext(
            node.Name,
            node.Leash,
            peers.TakeoverClient ?? (IPeers)LonelyPeers.Instance,
            _probes,
            node.LogDirectory,
            node.Clock,
            node.Time,
            node.Journal,
            node.Logger<RoleRun>(),
            jobs.Desk,
            node.Options.RunDirectory,
            rehearsals.Freezes
        )
        {
            WasSuspendedSince = leases.Keeper.WasSuspendedSince,
            Logins = vaults.Logins.FindAsync,
            Logs = node.Logs,
            Secrets = secrets.OpenAsync,
            Databases = _databases,
            IsVolumeInUse = volume => _runner!.IsVolumeInUse(volume),
            MountReportOf = volume => MountReport.Read(new(node.Options.RunDirectory, volume.Value)),
            Migrations = _migrations,
            WriteBacks = operations.WriteBacks,
            DeviceClaims = claims,
            Replicas = Replicas,
            DataGuard = _dataGuard,
        };
        _runner = new RoleRunner(
            node.Registry,
            node.Feed,
            leases.Keeper,
            planning.Planner,
            context,
            leases.Progress,
            node.Logger<RoleRunner>()
        );
        _shutdown = new NodeShutdown(
            node.Name,
            operations.Cluster,
            node.Feed,
            leases.Keeper,
            _runner,
            node.Time,
            node.Logger<NodeShutdown>()
        );
    }

    public IDatabaseMembers Databases => _databases;

    public LocalReplicas Replicas { get; }

    public GuestBackups GuestBackups { get; }

    public DatabaseSecretStore DatabaseSecrets { get; }

    public Task AdoptAsync(LeashState held, CancellationToken cancellationToken)
    {
        _runner.Adopt(held.Units);
        _adoptedAny = held.Units.Any(unit => Cluster.Naming.RoleName.IsValid(unit.Role));
        return Task.CompletedTask;
    }

    public void AddLoops(NodeLoops loops)
    {
        loops.AddCritical(_runner.RunAsync);
        loops.Add("live migrations", _migrations.RunAsync);
        loops.Add("device claims", _claimKeeper.RunAsync);
        loops.Add("replicated disks", Replicas.RunAsync);
        loops.Add("data records", _dataGuard.MaintainAsync);
        // A development node would remove the lines of a real node on the same machine, and leave its own behind.
        if (Environment.IsPrivilegedProcess && !_node.Options.Development)
            loops.Add("/etc/hosts", new HostsFile("/etc/hosts", _node.Feed, _node.Logger<HostsFile>()).RunAsync);
        if (!_node.Local.Identity.Client && !_adoptedAny) // Adopting a role has the same effect.
            loops.AddOnce(_ => _runner.WarmUpAsync());
    }

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.UnitExited { Unit: not EtcdSupervisor.Unit } exited)
        {
            _runner.OnExit(exited);
            _databases.OnExit(exited.Unit);
        }
        else if (happened is LeashEvent.Expired expired)
        {
            _runner.OnExpired(expired.Incarnation);
        }
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Always.MapPeer(
            "GET /v1/peer/mounts/{uuid}",
            () => PeerJson.Default.MountAnswer,
            http => Task.FromResult(new MountAnswer(BlockDevices.WhereIsMounted(Part(http, "uuid"))))
        );
        routes.Always.MapPeer(
            "GET /v1/peer/link",
            () => PeerJson.Default.LinkAnswer,
            http =>
                Task.FromResult(
                    new LinkAnswer(InterfaceTable.HasLink(http.Query("address") ?? "", http.Query("interface") ?? ""))
                )
        );
    }

    /// <summary>Hands the roles over or stops them, and ends the lease. The loops must still be running.</summary>
    public Task ShutDownAsync() => _shutdown.RunAsync(hasPeers: _node.Local.Identity.Store != StoreKind.Embedded);

    public void Dispose() => _probes.Dispose();

    private static LocalReplicas CreateReplicas(NodeContext node, MembershipFeature membership) =>
        new(
            new(
                node.Name,
                new(node.Registry.Store, node.Feed, node.Journal, node.Time),
                new(node.Options.StateDirectory, node.Options.RunDirectory, node.Time),
                node.Leash,
                async stop => (await membership.Secrets.GetOrCreateAsync("drbd", stop))[..DrbdDevice.SecretLength],
                node.Time
            ),
            node.Feed
        );

    private static LiveMigrations CreateMigrations(NodeContext node, LeaseKeeper keeper, GuestBackups backups) =>
        new(
            new()
            {
                Node = node.Name,
                Feed = node.Feed,
                Registry = node.Registry,
                Journal = node.Journal,
                Time = node.Time,
                Backups = backups,
                Keys = node.Local.Keys,
                IncarnationFor = view => keeper.MayActOn(view) ? keeper.Standing.Incarnation : null,
                CreateContext = (role, resource, warrant) =>
                    new()
                    {
                        Role = role,
                        Resource = resource,
                        Node = node.Name,
                        Warrant = warrant,
                        Leash = node.Leash,
                        Peers = LonelyPeers.Instance,
                        LogDirectory = node.LogDirectory,
                        RunDirectory = node.Options.RunDirectory,
                        Time = node.Time,
                        Logger = node.Logger<LiveMigrations>(),
                    },
            }
        );
}
