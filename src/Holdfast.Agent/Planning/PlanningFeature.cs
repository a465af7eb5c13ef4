using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Planning;

namespace Holdfast.Agent.Planning;

/// <summary>Decides where roles run.</summary>
internal sealed class PlanningFeature(NodeContext node, LeaseFeature leases) : IAgentFeature
{
    public PlannerLoop Planner { get; } =
        new(
            node.Name,
            node.Registry,
            node.Feed,
            leases.Keeper,
            node.Clock,
            node.Time,
            leases.Progress,
            node.Journal,
            node.Logger<PlannerLoop>()
        )
        {
            OnlyWatches = node.Local.Identity.Client,
        };

    public void AddLoops(NodeLoops loops) => loops.AddCritical(Planner.RunAsync);
}
