using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

internal static class ClusterSelectors
{
    /// <summary>The selector for the snapshots of a cluster and its predecessors.</summary>
    public static SnapshotSelector SelectorAt(this ClusterLayout cluster, DateTimeOffset now) =>
        new(now)
        {
            Cluster = cluster.Id,
            Predecessors = cluster.Predecessors.DistinctBy(one => one.Id).ToDictionary(one => one.Id, one => one.Until),
            Forks = cluster.Forks.ToHistory(),
        };
}
