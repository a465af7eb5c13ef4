using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Machines;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Coverage;

/// <summary>Gathers the <see cref="ClusterTopology"/>, and caches the parts that are slow to read.</summary>
internal sealed class TopologyReader(
    AgentLink agent,
    ClusterFollower follower,
    PolicyDesk policies,
    MachineWatch machines,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan DnsTimeout = TimeSpan.FromSeconds(2);

    private readonly NodeRounds _rounds = new(follower, Interval, time);
    private readonly ConcurrentDictionary<string, IReadOnlyList<RunningDatabase>> _servers = new();
    private readonly ConcurrentDictionary<string, (long At, IPAddress[] Addresses)> _hosts = new();
    private readonly Dictionary<string, byte[]> _reports = [];
    private (object? Sights, string Text) _volumes;
    private int _version;

    /// <summary>Returns a value that is equal while the machines have the same volumes and database servers.</summary>
    /// <remarks>Every new inventory has other sizes, which coverage ignores.</remarks>
    public object InputsOf(IReadOnlyDictionary<string, MachineSight> sights)
    {
        if (!ReferenceEquals(_volumes.Sights, sights))
        {
            var lines =
                from sight in sights
                where sight.Value.Local is not null
                from volume in LocalVolume.Parse(sight.Value.Local!.Value)
                let paths = string.Join(' ', volume.Mounts.Concat(volume.Disks))
                select $"{sight.Key} {volume.Device} {volume.FileSystem} {volume.IsReadOnly} {paths}";
            _volumes = (sights, string.Join('\n', lines));
        }

        return (Volatile.Read(ref _version), _volumes.Text);
    }

    /// <summary>Looks for database servers on each machine that is due.</summary>
    public Task<TimeSpan> RunAsync(CancellationToken cancellationToken) =>
        _rounds.RunAsync(node =>
            node.Kind == NodeKind.Witness ? Task.CompletedTask : FindServersAsync(node.Name, cancellationToken)
        );

    /// <param name="inBackground">Whether nobody waits, so that the view's declarations are recent enough.</param>
    public async Task<ClusterTopology> ReadAsync(bool inBackground, CancellationToken cancellationToken)
    {
        var specs = inBackground ? follower.RequireCurrent().Roles.Specs : await policies.RolesAsync(cancellationToken);
        var roles = specs.DistinctBy(role => role.Name).ToDictionary(role => role.Name.Value);
        var cluster = follower.Status!; // Reading the roles fails without it.
        Dictionary<string, IReadOnlyList<LocalVolume>> volumes = [];
        foreach (var node in cluster.Nodes)
        {
            if (machines.Find(node.Name)?.Local is { } local)
                volumes[node.Name] = LocalVolume.Parse(local);
        }

        var databases = roles.Values.Any(role => role.Resources.Any(resource => resource.Type == "postgresql"))
            ? (await agent.CallAsync(ReplicatedDatabaseApi.List, cancellationToken)).Databases
            : [];
        return new(cluster, roles)
        {
            SystemIds = databases.ToDictionary(database => database.Name, database => database.SystemId),
            Volumes = volumes,
            DatabaseServers =
            [
                .. from node in cluster.Nodes
                from server in _servers.GetValueOrDefault(node.Name) ?? []
                select (node.Name, server),
            ],
            Syncs = cluster.Syncs.Count == 0 ? [] : (await agent.CallAsync(SyncApi.List, cancellationToken)).Syncs,
        };
    }

    /// <summary>Adds the addresses that tell whether a vault's server is one of the nodes.</summary>
    public async Task<ClusterTopology> ResolveAsync(
        ClusterTopology topology,
        IEnumerable<VaultState> vaults,
        CancellationToken cancellationToken
    )
    {
        var names = (
            from vault in vaults
            from node in vault.ListedOn
            select vault.Location.StartsWith('/')
                ? topology.Locate(vault.Location, node, null).Volume?.Server
                : StorageLocator.ServerOf(vault.Location)?.Host
        )
            .OfType<string>()
            .Distinct()
            .ToList();
        if (names.Count == 0)
            return topology;

        var addresses = await Task.WhenAll(names.Select(name => ResolveAsync(name, cancellationToken)));
        return topology with
        {
            Hosts = names.Zip(addresses).ToDictionary(),
            OwnAddresses =
            [
                .. from link in NetworkInterface.GetAllNetworkInterfaces()
                from unicast in link.GetIPProperties().UnicastAddresses
                select unicast.Address,
            ],
        };
    }

    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        if (_hosts.TryGetValue(host, out var known) && time.GetElapsedTime(known.At) < Interval)
            return known.Addresses;
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(host, cancellationToken)
                .WaitAsync(DnsTimeout, time, cancellationToken);
            _hosts[host] = (time.GetTimestamp(), addresses);
            return addresses;
        }
        catch (Exception error) when (error is SocketException or TimeoutException or ArgumentException)
        {
            return known.Addresses ?? []; // Without any, the vault's place is reported as unknown.
        }
    }

    private async Task FindServersAsync(string node, CancellationToken cancellationToken)
    {
        try
        {
            var json = await agent.DownloadAsync(
                NodeVaultApi.Look.At(node),
                new LookRequest(LookKind.DatabaseServers),
                cancellationToken
            );
            if (json.AsSpan().SequenceEqual(_reports.GetValueOrDefault(node)))
                return;
            _servers[node] = JsonSerializer.Deserialize(json, ApiJson.Default.IReadOnlyListRunningDatabase) ?? [];
            _reports[node] = json;
            Interlocked.Increment(ref _version);
        }
        catch (Exception error)
            when (error is HoldfastException or HttpRequestException or IOException or JsonException)
        {
            _rounds.RetrySoon(node); // What it reported last still counts.
        }
    }
}
