using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Voting;

/// <summary>Asks a node to start an etcd member as a learner. At most one node has an offer.</summary>
/// <param name="Replaces">The voter that gives up its vote once this node votes.</param>
public sealed record VoteOffer(NodeName? Replaces = null);
