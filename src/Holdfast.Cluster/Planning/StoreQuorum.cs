using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Cluster.Planning;

/// <summary>The votes of the store: without a majority of them nothing can be committed, so nobody renews a lease and nothing moves.</summary>
/// <param name="Voters">How many nodes vote; none when the store is not on the nodes (a database of its own): then no loss of a node stops it.</param>
/// <param name="Left">How many of them are up.</param>
public readonly record struct StoreQuorum(int Voters, int Left)
{
    /// <summary>Gets whether there is a majority.</summary>
    public bool Holds => IsElsewhere || Left > Voters / 2;

    /// <summary>Gets whether the store is not on the nodes.</summary>
    public bool IsElsewhere => Voters == 0;

    /// <summary>Gets whether there is a majority that the loss of one more voter would end.</summary>
    public bool IsBarely => !IsElsewhere && Holds && Spare == 0;

    /// <summary>Gets how many more voters may be lost before there is none.</summary>
    public int Spare => Math.Max(0, Left - (Voters / 2) - 1);

    /// <summary>Gets whether a majority remains when a voter that is not among those left is removed.</summary>
    public bool SurvivesRemoval => Voters > 1 && new StoreQuorum(Voters - 1, Left).Holds;

    /// <summary>The votes of a view, without those of some nodes. A node without a lease may still vote; it is not counted on.</summary>
    public static StoreQuorum Of(ClusterView view, params IReadOnlyCollection<NodeName> lost)
    {
        var voters = view.Nodes.Values.Select(node => node.Value).Where(node => node is { Voter: true, Intent: not NodeIntent.Evicted }).ToList();
        var working = voters.Where(node => view.ObservedVoters?.Problems.ContainsKey(node.Name) != true);
        return new(view.ObservedVoters?.Count ?? voters.Count, working.Count(node => !lost.Contains(node.Name)
            && view.Leases.TryGetValue(node.Name, out var lease) && lease.Value.State != LeaseState.Ended));
    }

    /// <summary>One sentence.</summary>
    public override string ToString() => IsElsewhere ? "The cluster store is an external database, so node failures do not affect quorum."
        : $"{Left} of {SpokenTime.Count(Voters, "voter")} {(Left == 1 || Voters == 1 ? "is" : "are")} left: "
            + (!Holds ? "quorum is lost, and every node stops its roles when its lease expires."
                : Spare == 0 ? "the cluster keeps quorum and cannot lose another voter."
                : $"the cluster keeps quorum and can lose {Spare} more.");
}
