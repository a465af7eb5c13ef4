using Holdfast.Agent.Events;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Services;

/// <summary>Writes this node's <see cref="NodeServices"/>, of which two monitors each provide a part.</summary>
internal sealed class ServiceReporter(NodeName node, ClusterRegistry registry, ClusterFeed feed, EventJournal journal)
{
    public Task PublishServicesAsync(NodeServices report, CancellationToken cancellationToken) =>
        PublishAsync(
            known => new([.. report.Problems, .. known.Problems.Where(IsOfMountPoint)]) { Setups = report.Setups },
            cancellationToken
        );

    public Task PublishMountPointsAsync(ServiceProblem[] problems, CancellationToken cancellationToken) =>
        PublishAsync(
            known => new([.. known.Problems.Where(one => !IsOfMountPoint(one)), .. problems]) { Setups = known.Setups },
            cancellationToken
        );

    private static bool IsOfMountPoint(ServiceProblem problem) => problem.Kind == ServiceProblem.MountPoint;

    /// <summary>After a conflict or an outage of the store, the monitor's next round tries again.</summary>
    private async Task PublishAsync(Func<NodeServices, NodeServices> change, CancellationToken cancellationToken)
    {
        var (view, key) = (feed.Current!.View, RegistryKeys.Services + node.Value);
        var known = view.Services.TryGetValue(node, out var stored) ? stored.Value : new([]);
        var (report, unreadable) = (change(known), view.Unreadable.GetValueOrDefault(key));
        if (
            unreadable is null
            && known.Problems.SequenceEqual(report.Problems)
            && known.Setups.SequenceEqual(report.Setups)
        )
            return;
        try
        {
            var outcome = await registry.PutAsync(
                key,
                report,
                RegistryJson.Default.NodeServices,
                unreadable?.Revision ?? stored.Revision,
                cancellationToken
            );
            if (outcome is not CommitOutcome.Committed)
                return;
        }
        catch (StoreUnavailableException)
        {
            return;
        }

        foreach (var problem in report.Problems.Except(known.Problems))
        {
            var kind = IsOfMountPoint(problem) ? "mount-point.problem" : "service.problem";
            journal.Add(kind, $"{problem.Message} {problem.Hint}", problem.Role);
        }
    }
}
