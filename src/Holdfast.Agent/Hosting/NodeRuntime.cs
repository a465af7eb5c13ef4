using Holdfast.Agent.Access;
using Holdfast.Agent.Backups;
using Holdfast.Agent.Databases;
using Holdfast.Agent.Deployment;
using Holdfast.Agent.DisasterRecovery;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Doors;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Features;
using Holdfast.Agent.Fencing;
using Holdfast.Agent.Fleet;
using Holdfast.Agent.Health;
using Holdfast.Agent.History;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.LogQueries;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Recoveries;
using Holdfast.Agent.Recovery;
using Holdfast.Agent.Rehearsals;
using Holdfast.Agent.ReplicatedDisks;
using Holdfast.Agent.Roles;
using Holdfast.Agent.Scheduling;
using Holdfast.Agent.Secrets;
using Holdfast.Agent.Services;
using Holdfast.Agent.Status;
using Holdfast.Agent.Support;
using Holdfast.Agent.Syncs;
using Holdfast.Agent.Upgrades;
using Holdfast.Agent.Vaults;
using Holdfast.Agent.VmBackups;
using Holdfast.Agent.Vms;
using Holdfast.Agent.Volumes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Hosting;

/// <summary>Creates the features of a cluster node and runs them. No feature knows this class.</summary>
internal sealed class NodeRuntime : IAsyncDisposable
{
    private readonly List<IAgentFeature> _features;
    private readonly LeaseFeature _leases;
    private readonly RoleFeature _roles;
    private readonly QuorumRecoveryFeature _recovery;
    private readonly Lazy<NodeRoutes> _routes; // Lazy, because the first renewal must not wait for the endpoints.

    /// <param name="node">The node; its <see cref="LocalNode"/> is disposed with this.</param>
    /// <param name="endAgent">Ends this agent, so that the leash starts the next one.</param>
    public NodeRuntime(NodeContext node, Action endAgent)
    {
        Node = node;
        node.Journal.Node = node.Name.Value;
        var network = new UdpFailsafeNetwork(node.Name, name => node.Feed.Current?.View.Nodes.GetValueOrDefault(name).Value, node.Time);
        var peers = new PeerFeature(node);
        var etcd = new EtcdFeature(node);
        var leases = _leases = new LeaseFeature(node, etcd, network);
        var failsafe = new FailsafeFeature(node, leases, network);
        var planning = new PlanningFeature(node, leases);
        var operations = new OperationsFeature(node, planning, peers);
        var membership = new MembershipFeature(node, etcd, leases, operations, peers);
        var vaults = new VaultFeature(node, operations, membership, peers);
        var secrets = new SecretFeature(node, membership.Secrets);
        var logs = new LogFeature(node, secrets, peers);
        var rehearsals = new RehearsalFeature(node, operations, secrets, peers);
        var jobs = new JobFeature(node, operations, vaults, logs, peers, rehearsals.Freezes.BeginBackupAsync);
        _roles = new RoleFeature(node, leases, planning, operations, membership, jobs, rehearsals, vaults, secrets, peers);
        var fencing = new FencingFeature(node, leases, planning, operations, membership);
        var status = new StatusFeature(node, etcd, leases, failsafe, planning, operations, jobs, logs, peers);
        var access = new AccessFeature(node, operations);
        Refusals = access.Refusals;
        var management = new ManagementFeature(node, membership.Secrets, access.Trail);
        var doctor = new DoctorFeature(node, leases, failsafe, planning, operations, membership, fencing, status, management, peers);
        _recovery = new QuorumRecoveryFeature(node, etcd, leases, membership, endAgent);

        // Features start in this order. The lease is first, because a new agent has only what is left of it.
        _features =
        [
            leases, failsafe, planning, _roles, jobs, rehearsals, peers, etcd, operations, membership, vaults, secrets, fencing, status, doctor, _recovery,
            new UpgradeFeature(node, etcd, leases, operations, membership, doctor, peers),
            new HealthFeature(node, leases, failsafe, membership, management),
            new BackupFeature(node, operations), access, management,
            logs, new SupportFeature(node, logs, management, peers),
            new DiskFeature(node, _roles, peers),
            new CertificateRecoveryFeature(node, etcd, operations, membership),
            new ServiceFeature(node, operations, peers),
            new HistoryFeature(node, operations, _roles, peers),
            new DeploymentFeature(node, operations, membership, doctor),
            new InstantRecoveryFeature(node, operations, vaults, status, peers),
            new SyncFeature(node, leases, operations, jobs, status, peers),
            new DatabaseFeature(node, operations, _roles, status, vaults), new VolumeFeature(node, operations, status),
            new VmBackupFeature(node, _roles, peers), new VmFeature(node, _roles, peers), new FleetFeature(node, vaults, membership.Secrets),
            new DisasterRecoveryFeature(node, operations, membership, vaults, peers),
            new RecoveryKeyFeature(node, operations), new ConsoleCertificateFeature(node, operations, membership.Secrets, peers),
        ];
        _routes = new(MapEndpoints);
    }

    public NodeContext Node { get; }

    public RefusalLog Refusals { get; }

    public NodeRoutes Routes => _routes.Value;

    public bool HoldsLease => _leases.Keeper.Holds;

    /// <summary>Runs until a loop ends, or until cancelled; then it hands its roles over first.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        await _recovery.StartMemberAsync(stopping);
        var held = await Node.Leash.GetStateAsync(stopping);
        foreach (var feature in _features)
            await feature.AdoptAsync(held, stopping);
        await _leases.WatchStoreAsync(held.Incarnation, stopping);

        using var ending = new CancellationTokenSource();
        var loops = new NodeLoops(new Housekeeping(Node.Journal, Node.Time), ending.Token);
        _features.ForEach(feature => feature.AddLoops(loops));
        var first = await Task.WhenAny([.. loops.Running, Node.Local.Following, Task.Delay(Timeout.InfiniteTimeSpan, Node.Time, stopping)]);
        if (stopping.IsCancellationRequested)
            await _roles.ShutDownAsync();

        await ending.CancelAsync();
        foreach (var loop in loops.Running)
        {
            try
            {
                await loop;
            }
            catch (OperationCanceledException) { }
        }

        if (!stopping.IsCancellationRequested)
            await first;
    }

    public void OnLeashEvent(LeashEvent happened)
    {
        _features.ForEach(feature => feature.OnLeashEvent(happened));

        // Last, so that the next incarnation begins only after every feature has abandoned the old one.
        if (happened is LeashEvent.Expired expired)
            _leases.Keeper.OnExpired(expired.Incarnation, expired.Reason);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var feature in _features.OfType<IDisposable>().Reverse())
            feature.Dispose();
        await Node.Local.DisposeAsync();
    }

    private NodeRoutes MapEndpoints()
    {
        var routes = new NodeRoutes(() => Node.Condition.RequireAvailable(HoldsLease));
        _features.ForEach(feature => feature.MapEndpoints(routes));
        return routes;
    }
}
