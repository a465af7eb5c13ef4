using System.Net.Sockets;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Linux.Network;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Nodes;

/// <summary>Whether a node is really lost. A restored node has the original's identity, so both must never run.</summary>
/// <param name="Answers">Whether something accepts connections on its API port.</param>
/// <param name="Nodes">What its cluster says; null if that cannot be asked.</param>
internal sealed record NodePresence(MachineNode Node, bool Answers, IReadOnlyList<NodeStatus>? Nodes)
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(3);

    /// <summary>Gets the voters in the cluster's newest manifest.</summary>
    public IReadOnlyList<string> RecordedVoters { get; init; } = [];

    /// <summary>Gets the sentence about the recovery key without which the cluster could not be asked.</summary>
    public string? KeyProblem { get; init; }

    private IEnumerable<string> Voters =>
        Nodes?.Where(one => one is { Voter: true, Intent: not NodeIntent.Evicted }).Select(one => one.Name)
        ?? RecordedVoters;

    public static async Task<NodePresence> ReadAsync(
        DisasterRecoveryContext context,
        MachineNode node,
        CancellationToken token
    )
    {
        var recorded = (await context.FindManifestAsync(node.ClusterId, token))?.Layout.Nodes ?? [];
        var probe = await TcpProbe.ConnectAsync(node.Address, node.ApiPort, ConnectLimit, context.Time, token);
        var (nodes, keyProblem) = await ListNodesAsync(context, node, token);
        return new(node, probe == SocketError.Success, nodes)
        {
            KeyProblem = keyProblem,
            RecordedVoters = [.. recorded.Where(one => one.Voter).Select(one => one.Name)],
        };
    }

    public IEnumerable<string> Blockers()
    {
        var status = Nodes?.FirstOrDefault(one => one.Name == Node.Name);
        if (Answers || status?.State is "up")
            yield return $"Node {Node.Name} is running at {Node.Address}. Power it off first: two machines must not have one identity.";
        if (Nodes is not null && status is null or { Intent: NodeIntent.Evicted })
            yield return $"Node {Node.Name} was evicted from cluster {Node.Cluster}, so it cannot rejoin. Add a new node, and restore its files with 'holdfast restore'.";

        // Such a node starts with a quorum of its own, and would run the roles beside the real cluster.
        if (Node.HasOnlyStore && Voters.Where(name => name != Node.Name).ToList() is [_, ..] others)
        {
            yield return $"The backup is from when {Node.Name} was the only voter, so it would start a second cluster beside {string.Join(", ", others)}. "
                + "Choose a newer backup, or evict the node and add a new one.";
        }
    }

    public IEnumerable<string> Warnings()
    {
        yield return (Nodes is null ? $"Cluster {Node.Cluster} could not be asked whether {Node.Name} is down. " : "")
            + "Make sure that the original machine is off and never starts from its old disks again.";
        if (KeyProblem is not null)
            yield return KeyProblem;
        if (Voters.Count() == 2 && Voters.Contains(Node.Name))
        {
            yield return $"Node {Node.Name} is one of two voters, so the cluster has no quorum to admit it. Run 'holdfast cluster recover' on "
                + $"{Voters.First(name => name != Node.Name)}, then move the state directory of {Node.Name} aside "
                + "and join it again. On an appliance, 'holdfast recover nodes' does both.";
        }
    }

    private static async Task<(IReadOnlyList<NodeStatus>? Nodes, string? KeyProblem)> ListNodesAsync(
        DisasterRecoveryContext context,
        MachineNode node,
        CancellationToken token
    )
    {
        try
        {
            return (await (await context.ConnectAsync(node.ClusterId, token)).CallAsync(NodesApi.List, token), null);
        }
        catch (HoldfastException error)
        {
            return (null, RecoveryKeyRing.IsLacking(error) ? $"{error.Message} It gives access to the cluster." : null);
        }
    }
}
