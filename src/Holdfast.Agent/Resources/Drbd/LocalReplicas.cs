using System.Collections.Concurrent;
using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Runs a keeper for each copy on this node, so that a hung device delays no other.</summary>
internal sealed class LocalReplicas(ReplicaServices services, ClusterFeed feed)
{
    private readonly ConcurrentDictionary<int, ReplicaKeeper> _keepers = new();
    private readonly Dictionary<int, Task> _running = [];

    public ReplicaServices Services => services;

    public static HoldfastException NotCurrent(NodeName node, string name) =>
        ResourceFailure.Of(
            "disk-outdated",
            $"Node {node} has no current copy of replicated disk {name}.",
            $"See 'holdfast disk status {name}'."
        );

    public ReplicaKeeper At(int port) => _keepers.GetOrAdd(port, _ => new(services, port));

    public ReplicaKeeper? Find(string name) => feed.Current?.View.FindDisk(name) is { } disk ? At(disk.Port) : null;

    /// <summary>Runs until cancelled or a keeper fails. The others go on, and the next call restarts it.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var configured = Directory.Exists(services.Module.Devices)
            ? Directory.GetDirectories(services.Module.Devices)
            : [];
        var inherited = configured.Select(path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture));
        while (true)
        {
            var state = feed.Current;
            var own = state?.View.AllDisks().Where(disk => disk.On(services.Node) is not null) ?? [];
            foreach (
                var port in own.Select(disk => disk.Port).Union(inherited).Where(port => !_running.ContainsKey(port))
            )
                _running[port] = At(port).RunAsync(stop);

            var ended = await Task.WhenAny([feed.WaitForNewsAsync(state, stop), .. _running.Values]);
            _running.Remove(_running.FirstOrDefault(keeper => keeper.Value == ended).Key);
            await ended;
        }
    }
}
