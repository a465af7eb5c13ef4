using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Status;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Hosting;

/// <summary>Whether the cluster would survive the loss of any one node: what the alerts say of it, as a light.</summary>
internal static class Redundancy
{
    /// <param name="isBound">Whether a role can be on one node only: its loss is not lost redundancy.</param>
    public static RedundancyLight Of(ClusterStatus cluster, IReadOnlyList<FailureOutlook> failures, Func<string, bool> isBound) =>
        cluster.Nodes.Count(node => node.Kind == NodeKind.Member) < 2 ? new(false, "Failover needs a second node.", "single-node")
        : ClusterSignals.Redundancy(cluster, failures, isBound).FirstOrDefault() is { } lost ? new(false, lost.Sentence, "at-risk") : new(true, "The cluster tolerates the failure of any one node.", "redundant");
}
