using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Leash.Protocol;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Simulation.Mistakes;
using Holdfast.Simulation.Stores;

namespace Holdfast.Simulation.Volumes;

/// <summary>
/// A role writes to a shared volume while nodes are cut off (leases rule 29). The agents are real. The volume is a model:
/// its server follows its agent's view late, and a suspended node's kernel sends its last write when the network returns.
/// </summary>
internal sealed class VolumeStorm
{
    private const string Volume = "data";
    private const string Role = "app";

    private static readonly TimingProfile Profile = TimingProfile.Lan;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(90);

    private readonly SimulationRun _simulation;
    private readonly SimulatedCluster _cluster;

    // What the disk holds, and so every server.
    private readonly HashSet<(NodeName Node, RoleEpoch Epoch)> _sessions = [];

    // By mount. They end with its process.
    private readonly Dictionary<SimulatedUnit, RoleEpoch> _unsentWrites = [];
    private readonly Dictionary<SimulatedUnit, long> _reportedFences = [];
    private (SimulatedUnit? Server, long Fence) _applied;
    private RoleEpoch _newestStart;

    private VolumeStorm(SimulationRun simulation, bool awaitsFence)
    {
        _simulation = simulation;
        var machines = "abc".ToDictionary(name => $"{name}", _ => Profile);
        _cluster = new(simulation, Mistake.None, machines) { HasFailsafe = true, Happened = NoteStart };
        _cluster.ReportMounts(node =>
            MountOn(node) is { } mount
                ? new(0, awaitsFence ? _reportedFences.GetValueOrDefault(mount) : long.MaxValue, null, false)
                : null
        );
    }

    /// <summary>Gets how many writes of a suspended node the server refused.</summary>
    public int RefusedWrites { get; private set; }

    /// <param name="awaitsFence">False lets roles start as if every server had ended the lost sessions.</param>
    /// <exception cref="SimulationException">An invariant broke.</exception>
    public static VolumeStorm Play(long seed, bool awaitsFence)
    {
        VolumeStorm storm = null!;
        SimulationRun.Play(seed, simulation => (storm = new(simulation, awaitsFence)).RunAsync());
        return storm;
    }

    private static SimulatedUnit? UnitOf(IEnumerable<SimulatedUnit> units, string role) =>
        units.FirstOrDefault(unit => unit.Warrant.Role == role);

    private static SimulatedUnit? MountOn(SimulatedNode node) => UnitOf(node.Kernel.Present, $"{Volume}@{node.Name}");

    private static bool IsConnected(SimulatedNode node) => node.Network.CutOff == Direction.None;

    private async Task RunAsync()
    {
        RoleSpec[] roles =
        [
            SimulatedCluster.RoleOf(Volume) with
            {
                Volume = new(new("main")),
            },
            SimulatedCluster.RoleOf(Role) with
            {
                SharedVolumes = [new(Volume)],
            },
        ];
        await _cluster.StartAsync(roles);
        _ = FollowMembersAsync();
        _ = CarryWritesAsync();
        for (var fault = 0; fault < 6; fault++)
        {
            await _cluster.UntilServed(Role, LongEnough);
            await _simulation.Delay(_simulation.Between(4000, 6000));
            await (fault == 0 ? StallAsync() : CutOffAsync());
        }

        await _cluster.UntilServed(Role, LongEnough);
    }

    private async Task StallAsync()
    {
        SimulatedUnit[] before = [.. _cluster.Nodes.Values.SelectMany(node => node.Kernel.Running)];
        FailsafeFaults.Isolate(_cluster.Nodes.Values);
        await _simulation.Delay(_simulation.Between(1000, 20_000));
        FailsafeFaults.Reconnect(_cluster.Nodes.Values);
        await _simulation.Until(() => before.All(unit => unit.Runs), LongEnough, "the same processes resume");
    }

    // Its kernel reaches the server before its agent learns that the lease has ended.
    private async Task CutOffAsync()
    {
        var name = _simulation.Random.Next(4) == 0 ? _cluster.RunsOn(Volume) : _cluster.RunsOn(Role);
        var node = _cluster[name ?? "a"];
        FailsafeFaults.Isolate(node);
        await _simulation.Delay(_simulation.Between(300, 3000));
        node.Network.CutOff = Direction.None;
        await _simulation.Delay(_simulation.Between(0, 50));
        FailsafeFaults.Reconnect(node);
    }

    private void NoteStart(SimulatedNode node, SimulatedUnit unit)
    {
        if (unit is { Runs: true, Warrant.Role: Role })
            _newestStart = unit.Warrant.Epoch;
    }

    private (SimulatedNode Node, SimulatedUnit Unit)? FindServer() =>
        _cluster.RunsOn(Volume) is { } name ? (_cluster[name], UnitOf(_cluster[name].Kernel.Running, Volume)!) : null;

    private async Task FollowMembersAsync()
    {
        while (true)
        {
            var (server, view) = (FindServer(), FindServer()?.Node.Agent?.Feed.Current?.View);
            await _simulation.Delay(_simulation.Between(1, _simulation.Random.Next(3) == 0 ? 3000 : 20));
            if (server is not { Unit: { Runs: true } unit } || view is null)
                continue;
            _sessions.Clear();
            _sessions.UnionWith(
                view.RunningMountsOf(new(Volume)).Select(one => (one.Owner!.Value, one.Epoch.ToLeash()))
            );
            _applied = (unit, view.FenceRevision());
        }
    }

    private async Task CarryWritesAsync()
    {
        while (true)
        {
            await _simulation.Delay(Tick);
            foreach (var node in _cluster.Nodes.Values)
            {
                if (MountOn(node) is not { } mount)
                    continue;
                if (
                    FindServer() is var (attached, server)
                    && _applied.Server == server
                    && (attached == node || (IsConnected(node) && IsConnected(attached)))
                )
                    Exchange(node, mount);
                if (UnitOf(node.Kernel.Running, Role) is { } writer)
                    _unsentWrites[mount] = writer.Warrant.Epoch;
            }
        }
    }

    private void Exchange(SimulatedNode node, SimulatedUnit mount)
    {
        var isServed = _sessions.Contains((node.Name, mount.Warrant.Epoch));
        if (isServed && mount.Runs)
            _reportedFences[mount] = Math.Max(_reportedFences.GetValueOrDefault(mount), _applied.Fence);
        if (!_unsentWrites.Remove(mount, out var epoch) || mount.Runs)
            return;
        if (!isServed)
            RefusedWrites++;
        else if (epoch != _newestStart)
            _simulation.Fail(
                $"The volume accepts a write of epoch {epoch} from {node.Name}, after {_newestStart} began."
            );
    }
}
