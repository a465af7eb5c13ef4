using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Agent.Etcd;

/// <summary>A node whose record says that it votes.</summary>
/// <param name="Incarnation">That of its lease; null if it has none.</param>
internal sealed record IntendedVoter(NodeName Node, string Address, long? Incarnation)
{
    public static List<IntendedVoter> AllOf(ClusterView view) =>
        [
            .. from node in view.Nodes.Values.Select(node => node.Value)
            where node is { Voter: true, Intent: not NodeIntent.Evicted }
            let lease = view.Leases.GetValueOrDefault(node.Name).Value
            select new IntendedVoter(
                node.Name,
                node.Address,
                lease is { State: not LeaseState.Ended } ? lease.Incarnation : null
            ),
        ];
}
