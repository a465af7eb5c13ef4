using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Voting;

/// <summary>Sorts the nodes of a view by what they are to the store: voters, spares and the rest.</summary>
public sealed class VoterRoster(ClusterView view)
{
    /// <summary>The fewest voters that survive a failure. The rule never reduces a cluster below it.</summary>
    public const int Minimum = 3;

    private const int Larger = 5;

    /// <summary>Gets the members and witnesses, by name.</summary>
    public IReadOnlyList<NodeRecord> Nodes { get; } =
    [
        .. view
            .Nodes.Values.Select(node => node.Value)
            .Where(node => node is { Intent: not NodeIntent.Evicted, Kind: not NodeKind.Client }),
    ];

    public IReadOnlyList<NodeRecord> Voters => field ??= [.. Nodes.Where(node => node.Voter)];

    public NodeRecord? Offered => Nodes.FirstOrDefault(node => node.VoteOffer is not null);

    /// <summary>Gets whether the record format lets votes move.</summary>
    public bool IsManaged => view.Settings?.Format >= VoterPolicy.SinceFormat;

    public VoterPolicy Policy =>
        view.Settings?.Voters
        ?? VoterPolicy.Default with
        {
            Count = Math.Max(Minimum, Voters.Count),
            IsInherited = true,
        };

    /// <summary>Gets the node that changes the voters. If two believe so, one of their commits fails.</summary>
    public NodeName? Coordinator => Voters.FirstOrDefault(node => view.IsThere(node.Name))?.Name;

    /// <summary>Gets the etcd members whose nodes should have none.</summary>
    public IEnumerable<ObservedMember> Leftovers =>
        view.ObservedVoters?.Members.Where(member =>
            member.Node is { } name
            && !Nodes.Any(node => node.Name == name && (node.Voter || node.VoteOffer is not null))
        )
        ?? [];

    /// <summary>Gets whether five voters would be possible, where an upgrade kept fewer.</summary>
    public bool CouldGrow => Policy is { IsInherited: true, Count: < Larger } && Nodes.Count(IsEligible) >= Larger;

    public static bool IsExcluded(NodeRecord node) => node.Settings?.Vote == NodeSettings.NeverVote;

    /// <summary>Whether an administrator has drained the node. A shutdown drains it too.</summary>
    public static bool IsDrained(NodeRecord node) => node is { Intent: NodeIntent.Draining, ShuttingDown: false };

    /// <summary>How many nodes should vote. Nodes that are down count, so that a failure does not change it.</summary>
    public int Target(NodeName? leaving = null)
    {
        var eligible = Nodes.Count(node => IsEligible(node) && node.Name != leaving);
        var wanted = Policy.Count ?? Larger;
        return eligible >= wanted ? wanted : Math.Max(Minimum, eligible - 1 + (eligible % 2));
    }

    /// <summary>The nodes that could take a vote now, the best first.</summary>
    public IReadOnlyList<NodeRecord> Spares(DateTimeOffset wall) =>
        [
            .. from node in Nodes
            where IsManaged && node is { Voter: false, ShuttingDown: false } && IsEligible(node)
            where
                view.IsThere(node.Name)
                && (node.VoteOffer is not null || view.ObservedVoters?.MemberOf(node.Name) is null)
            where Voters.Count < Minimum || !(IsDrained(node) || wall < node.Quarantine?.Until)
            orderby node.VoteOffer is null, node.Kind != NodeKind.Witness, node.Intent != NodeIntent.Active
            select node,
        ];

    public bool Works(NodeRecord node) =>
        view.IsThere(node.Name) && view.ObservedVoters?.Problems.ContainsKey(node.Name) != true;

    /// <summary>Whether etcd does not count a node that should vote: its member is a learner, or missing.</summary>
    public bool IsUnpromoted(NodeRecord node) =>
        view.ObservedVoters is { } observed && observed.MemberOf(node.Name) is not { IsLearner: false };

    /// <summary>Whether the node is away on purpose, so that it keeps its vote.</summary>
    public bool IsInMaintenance(NodeRecord node, DateTimeOffset wall) =>
        IsDrained(node) || view.Settings is { Stopped: true } || view.Settings?.Maintenance?.IsInEffect(wall) == true;

    /// <summary>The nodes that should vote and do not, for which time is running.</summary>
    public IEnumerable<NodeRecord> Failing(DateTimeOffset wall) =>
        Nodes.Where(node =>
            node.Voter
                ? IsUnpromoted(node) || (!Works(node) && !IsInMaintenance(node, wall))
                : node.VoteOffer is not null
        );

    private static bool IsEligible(NodeRecord node) => !IsExcluded(node) && node.VoteProblem is null;
}
