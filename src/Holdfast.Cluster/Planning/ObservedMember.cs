using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Planning;

/// <summary>An entry of etcd's member list.</summary>
/// <param name="Node">The node with its address, even an evicted one; null for a member that was added by hand.</param>
public sealed record ObservedMember(ulong Id, NodeName? Node, bool IsLearner, bool IsLeader);
