using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Voting;

/// <summary>Explains what is wrong with the voters, with a next step that fits the nodes that are there.</summary>
public static class VoterAdvice
{
    public static IEnumerable<string> Warnings(ClusterView view, DateTimeOffset wall)
    {
        var (roster, quorum) = (new VoterRoster(view), StoreQuorum.Of(view));
        if (quorum.IsElsewhere)
            yield break;
        foreach (var member in roster.Leftovers.Where(member => !member.IsLearner && !quorum.SurvivesRemoval))
        {
            yield return $"The etcd member of node {member.Node} cannot be removed, because quorum depends on it. "
                + $"That machine can still read and change the cluster store. {NextStep(view, wall)}";
        }

        var down = Down(view, roster);
        if (down.Count > 0 && quorum.IsBarely)
        {
            yield return $"{Names(down)} {(down.Count == 1 ? "is" : "are")} down: "
                + $"the cluster loses quorum if one more voter fails. {NextStep(view, wall)}";
        }

        if (quorum.Voters == 2)
            yield return $"The cluster has two voters and loses quorum if either fails. {AddVoter(view, roster, wall)}";
        if (quorum.Voters == 1 && roster.Nodes.Count > 1)
            yield return $"The cluster has one voter and loses quorum if it fails. {AddVoter(view, roster, wall)}";
        foreach (var node in roster.Voters.Where(VoterRoster.IsExcluded))
            yield return $"Node {node.Name} is set to vote=never, but votes until another node takes over. "
                + AddVoter(view, roster, wall);
        if (roster is { IsManaged: true, CouldGrow: true })
        {
            yield return $"The cluster has kept its {roster.Policy.Count} voters since the upgrade. "
                + "With five, it would survive two failures. "
                + "Run 'holdfast cluster voters auto' for five, or 'holdfast cluster voters 3'.";
        }
    }

    /// <summary>What would let the cluster survive one more failure.</summary>
    public static string NextStep(ClusterView view, DateTimeOffset wall)
    {
        var roster = new VoterRoster(view);
        if (Down(view, roster) is not [var first, ..] down)
        {
            return roster.Voters.FirstOrDefault(node => !roster.Works(node)) is { } broken
                ? $"Run 'holdfast doctor' on node {broken.Name}, whose etcd member does not vote."
                : AddVoter(view, roster, wall);
        }

        var back = $"Bring {Names(down)} back online.";
        if (roster.Spares(wall) is not [var spare, ..] || !StoreQuorum.Of(view).Holds)
            return back;
        var evict =
            $"If {first.Name} is gone for good, 'holdfast node evict {first.Name}' passes its vote to {spare.Name}";
        return roster.IsInMaintenance(first, wall)
            ? $"{back} {evict}."
            : $"{back} {evict} now; otherwise that happens after {roster.Policy.ReplaceAfter.Spoken()}.";
    }

    public static string? ObstacleOf(NodeRecord node) =>
        node.VoteProblem is { } problem ? $"Node {node.Name} cannot vote: {problem}." : null;

    /// <summary>Refuses to remove a node whose vote the quorum needs. The view must have etcd's report.</summary>
    /// <exception cref="HoldfastException">Code <c>node.needed-for-quorum</c>.</exception>
    public static void RequireRemovable(ClusterView view, NodeName node, DateTimeOffset wall)
    {
        var quorum = StoreQuorum.Of(view, node);
        if (view.ObservedVoters!.MemberOf(node) is not { IsLearner: false } || quorum.SurvivesRemoval)
            return;
        var roster = new VoterRoster(view);
        var failed = roster.Voters.Where(other => other.Name != node && !roster.Works(other)).ToList();
        throw Refusal(
            node.Value,
            quorum,
            failed.Count > 0 ? $"First repair or evict {Names(failed)}." : AddVoter(view, roster, wall)
        );
    }

    /// <param name="quorum">The votes without the node's.</param>
    public static HoldfastException Refusal(string node, StoreQuorum quorum, string hint) =>
        new(
            ErrorKind.Conflict,
            "node.needed-for-quorum",
            $"Node {node} cannot be removed, because {WhyNeeded(quorum)}.",
            hint
        );

    private static string WhyNeeded(StoreQuorum quorum) =>
        quorum.Voters <= 1
            ? "it is the only voter: the cluster store would be destroyed"
            : $"quorum would be lost: only {quorum.Left} of the other {SpokenTime.Count(quorum.Voters - 1, "voter")} "
                + "can vote";

    private static string AddVoter(ClusterView view, VoterRoster roster, DateTimeOffset wall)
    {
        if (roster.Spares(wall) is [var spare, ..])
            return $"Node {spare.Name} is about to become a voter.";
        return roster.Nodes.Where(node => !node.Voter).OrderBy(VoterRoster.IsExcluded).FirstOrDefault() switch
        {
            null when roster.Voters.Count == 2 => "Add a third node or a witness ('holdfast node join --witness').",
            null => "Add a node or a witness ('holdfast node join --witness').",
            { } node when !roster.IsManaged =>
                $"Run 'holdfast cluster upgrade --finish', so that node {node.Name} can vote.",
            { } node when VoterRoster.IsExcluded(node) =>
                $"Add a node, or let node {node.Name} vote: holdfast node set {node.Name} vote=none",
            { } node when ObstacleOf(node) is { } obstacle => obstacle,
            { } node when !view.IsThere(node.Name) => $"Bring node {node.Name} back online, so that it can vote.",
            { } node => $"Node {node.Name} can vote once it is active: holdfast node resume {node.Name}",
        };
    }

    private static List<NodeRecord> Down(ClusterView view, VoterRoster roster) =>
        [.. roster.Voters.Where(node => !view.IsThere(node.Name) && !roster.IsUnpromoted(node))];

    private static string Names(IEnumerable<NodeRecord> nodes) => string.Join(", ", nodes.Select(node => node.Name));
}
