using Holdfast.Agent.Failsafe;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Agent.Recovery;

/// <summary>Refuses a store recovery while the old store works, or could work again, without this node.</summary>
internal static class SurvivorCheck
{
    /// <summary>Asks every node of a view at all its addresses.</summary>
    /// <exception cref="HoldfastException">Codes <c>recover.cut-off</c> and <c>recover.voters-alive</c>.</exception>
    public static async Task RequireNoneAsync(NodeProbe probe, ClusterView? view, CancellationToken cancellationToken)
    {
        if (view is null)
            return;
        var nodes = view
            .Nodes.Values.Select(node => node.Value)
            .Where(node => node.Intent != NodeIntent.Evicted)
            .ToList();
        RequireNone(await probe.FindAsync(nodes, cancellationToken), nodes.Count(node => node.Voter));
    }

    /// <summary>Judges the answers of the other nodes.</summary>
    /// <exception cref="HoldfastException">Codes <c>recover.cut-off</c> and <c>recover.voters-alive</c>.</exception>
    public static void RequireNone(IReadOnlyList<NodeSighting> sightings, int voters)
    {
        if (sightings.FirstOrDefault(sighting => sighting.HasQuorum) is { } quorate)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.cut-off",
                $"Node {quorate.Node.Name} answers at {quorate.Address} and still has quorum; this node is partitioned from it.",
                $"Restore connectivity to {quorate.Node.Address}. The cluster needs no recovery."
            );
        }

        var alive = sightings.Where(sighting => sighting.Node.Voter).ToList();
        if (alive.Count > voters / 2)
        {
            var names = string.Join(", ", alive.Select(sighting => $"{sighting.Node.Name} at {sighting.Address}"));
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.voters-alive",
                $"A majority of the voters is still running ({names}) and could regain quorum without this node.",
                "Repair the cluster network. If their copies of the store are lost, stop Holdfast on them and try again."
            );
        }
    }
}
