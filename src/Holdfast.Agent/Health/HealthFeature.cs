using Holdfast.Agent.Doors;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Membership;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Health;

/// <summary>Reports low disk space or memory, unreachable ping targets, unreadable records and store outages.</summary>
internal sealed class HealthFeature(
    NodeContext node,
    LeaseFeature leases,
    FailsafeFeature failsafe,
    MembershipFeature membership,
    ManagementFeature management
) : IAgentFeature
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
        loops.Add(
            "reachability check",
            new ReachabilityMonitor(
                node.Name,
                node.Registry,
                node.Feed,
                leases.Keeper,
                node.Time,
                node.Journal
            ).RunAsync
        );
        loops.Add("clock record", node.Time.RecordAsync);
        loops.Add("unreadable record check", new RecordWatch(node.Feed, node.Journal).RunAsync);
        if (node.Local.Identity.Client)
            return;
        var alerter = new OutageAlerter(
            node.Local,
            failsafe.LeaseMode,
            membership.Probe,
            management.AlertSettings,
            node.Options.RunDirectory,
            node.Time,
            node.Journal
        );
        loops.Add("store outage alerts", alerter.RunAsync);
    }

    private HealthSample Sample()
    {
        var (disk, memory) = (MachineGauge.Disk(node.Options.StateDirectory), MachineGauge.Memory());
        return new(disk.Free, disk.Size, memory.Free, memory.Size, StoreTook: null);
    }
}
