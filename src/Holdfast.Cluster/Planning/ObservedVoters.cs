using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Planning;

/// <summary>The voters as etcd reports them, which can differ from the node records.</summary>
/// <param name="Count">How many members etcd counts for its majority.</param>
/// <param name="Problems">The nodes that should vote and do not.</param>
/// <param name="OldestVersion">The oldest etcd version among the members that answered.</param>
public sealed record ObservedVoters(
    int Count,
    ImmutableSortedDictionary<NodeName, VoterProblem> Problems,
    Version? OldestVersion
)
{
    /// <summary>Gets etcd's member list, with its learners.</summary>
    public ImmutableArray<ObservedMember> Members { get; init; } = [];

    public ObservedMember? MemberOf(NodeName node) => Members.FirstOrDefault(member => member.Node == node);
}
