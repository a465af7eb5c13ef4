using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Planning;

namespace Holdfast.Agent.Fencing;

/// <summary>Powers off lost nodes, and monitors the fence devices.</summary>
internal sealed class FencingFeature(
    NodeContext node,
    LeaseFeature leases,
    PlanningFeature planning,
    OperationsFeature operations,
    MembershipFeature membership
) : IAgentFeature
{
    /// <summary>Gets the fence devices; null with the embedded store.</summary>
    public IPowerSwitches? Switches { get; } =
        node.Local.Keys is null
            ? null
            : new FenceAgents(node.Registry, node.Feed, membership.ClusterKeys.CurrentAsync, node.Time);

    public void AddLoops(NodeLoops loops)
    {
        if (Switches is null || node.Local.Identity.Client)
            return;
        loops.Add(
            "power fencing",
            new PowerKeeper(
                node.Name,
                node.Registry,
                node.Feed,
                leases.Keeper,
                planning.Planner,
                Switches,
                node.Time,
                node.Journal
            ).RunAsync
        );
        loops.Add(
            "fence device monitoring",
            new PowerWatch(
                node.Name,
                leases.Keeper,
                planning.Planner,
                operations.Cluster,
                Switches,
                node.Time,
                node.Journal
            ).RunAsync
        );
        loops.Add(
            "fencing settings from older builds",
            new FencingMigration(
                node.Name,
                node.Feed,
                operations.Cluster,
                membership.NodeSettings,
                node.Journal,
                node.Time
            ).RunAsync
        );
    }
}
