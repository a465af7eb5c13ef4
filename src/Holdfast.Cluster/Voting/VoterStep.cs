using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Voting;

/// <summary>One step of a change of voters. The records change first, and etcd follows them.</summary>
public abstract record VoterStep
{
    /// <summary>Saves the number of voters that an upgraded cluster has.</summary>
    public sealed record Adopt(VoterPolicy Policy) : VoterStep;

    public sealed record Offer(NodeName Node, NodeName? Replaces) : VoterStep;

    /// <summary>Records that etcd has promoted the learner.</summary>
    public sealed record Confirm(NodeName Node) : VoterStep;

    /// <summary>Ends an offer that has succeeded, and takes the vote of the node that it replaces.</summary>
    public sealed record Finish(NodeName Node, NodeName? Released) : VoterStep;

    /// <summary>Takes a node's vote or offer. Its etcd member is removed in a later step.</summary>
    /// <param name="Problem">Why it must not be chosen again for now.</param>
    public sealed record Release(NodeName Node, string Reason, string? Problem = null) : VoterStep;

    /// <summary>Removes a member from etcd. Its ID is never used again, so a late removal hits nothing else.</summary>
    public sealed record Remove(ObservedMember Member) : VoterStep;

    /// <summary>The node records that the step changes, as they are afterwards.</summary>
    public IReadOnlyList<NodeRecord> Records(ClusterView view)
    {
        return this switch
        {
            Offer offer => [Of(offer.Node) with { VoteOffer = new(offer.Replaces) }],
            Confirm confirm => [Of(confirm.Node) with { Voter = true, VoteProblem = null }],
            Finish { Released: { } released } finish =>
            [
                Of(finish.Node) with
                {
                    VoteOffer = null,
                },
                Of(released) with
                {
                    Voter = false,
                },
            ],
            Finish finish => [Of(finish.Node) with { VoteOffer = null }],
            Release release =>
            [
                Of(release.Node) with
                {
                    Voter = false,
                    VoteOffer = null,
                    VoteProblem = release.Problem,
                },
            ],
            _ => [],
        };

        NodeRecord Of(NodeName node) => view.Nodes[node].Value;
    }
}
