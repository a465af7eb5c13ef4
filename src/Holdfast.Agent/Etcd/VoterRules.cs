using System.Collections.Immutable;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>Compares the nodes that should vote with etcd's member list and each member's status.</summary>
internal static class VoterRules
{
    public const string Hint = "Run 'holdfast doctor' on that node, and read log/etcd.log in its state directory.";

    public static ObservedVoters Judge(
        IReadOnlyList<(IntendedVoter Voter, EtcdStatus? Status)> answers,
        IReadOnlyList<EtcdMember> members
    )
    {
        var problems = ImmutableSortedDictionary.CreateBuilder<NodeName, VoterProblem>();
        foreach (var (voter, status) in answers)
        {
            var url = new Uri(EtcdAddress.PeerUrl(voter.Address));
            VoterProblem? problem = members.FirstOrDefault(member => member.PeerAddresses.Contains(url)) switch
            {
                null => new("is not in etcd's member list", IsVoter: false),
                { IsLearner: true, Name: "" } => new("has never started", IsVoter: false),
                { IsLearner: true } => new("is a learner that has not caught up", IsVoter: false),
                _ when voter.Incarnation is null => null, // The whole node is reported as down.
                _ when status is null => new($"does not answer at {voter.Address}", IsVoter: true),
                _ when status.LeaderId == 0 => new("has no contact with the leader", IsVoter: true),
                _ => null,
            };
            if (problem is not null)
                problems[voter.Node] = problem;
        }

        return new(
            members.Count(member => !member.IsLearner),
            problems.ToImmutable(),
            answers.Min(answer => EtcdVersions.Parse(answer.Status?.Version))
        );
    }

    /// <summary>Finds each member's node by its address. An evicted node's address may have a new owner.</summary>
    public static ImmutableArray<ObservedMember> Identify(
        IEnumerable<EtcdMember> members,
        ClusterView view,
        ulong leader
    )
    {
        var nodes = view
            .Nodes.Values.Select(node => node.Value)
            .OrderBy(node => node.Intent == NodeIntent.Evicted)
            .ToLookup(node => new Uri(EtcdAddress.PeerUrl(node.Address)));
        return
        [
            .. from member in members
            let node = member.PeerAddresses.SelectMany(url => nodes[url]).FirstOrDefault()
            select new ObservedMember(member.Id, node?.Name, member.IsLearner, member.Id == leader),
        ];
    }

    public static IEnumerable<string> Describe(ObservedVoters? voters) =>
        voters?.Problems.Select(one => $"The etcd member of node {one.Key} {one.Value.Cause}, so it does not vote.")
        ?? [];
}
