using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Health;

/// <summary>Reports a node that is low on disk space or memory, and records that cannot be read.</summary>
internal sealed class HealthFeature(NodeContext node, LeaseFeature leases) : IAgentFeature
{
    public void AddLoops(NodeLoops loops)
    {
        loops.Add(
            "health monitoring",
            new HealthMonitor(
                node.Name,
                node.Registry,
                node.Feed,
                leases.Keeper,
                Sample,
                node.Time,
                node.Journal
            ).RunAsync
        );
        loops.Add("unreadable record check", new RecordWatch(node.Feed, node.Journal).RunAsync);
    }

    private HealthSample Sample()
    {
        var (disk, memory) = (MachineGauge.Disk(node.Options.StateDirectory), MachineGauge.Memory());
        return new(disk.Free, disk.Size, memory.Free, memory.Size, StoreTook: null);
    }
}
