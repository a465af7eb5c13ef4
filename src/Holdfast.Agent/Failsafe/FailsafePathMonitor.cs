using System.Net.Sockets;
using Holdfast.Agent.Events;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Failsafe;

/// <summary>
/// Keeps the failsafe sockets and key current, and tests every path. A firewall or a dead second network would
/// otherwise go unnoticed until the outage.
/// </summary>
internal sealed class FailsafePathMonitor(
    NodeName node,
    UdpFailsafeNetwork udp,
    ClusterFeed feed,
    NodeKeys keys,
    TimeProvider time,
    EventJournal journal
)
{
    private const int ChecksBeforeWarning = 3;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(1);

    private Dictionary<string, int> _failures = [];

    /// <summary>Gets the problems that several checks in a row have found.</summary>
    public IEnumerable<string> Warnings =>
        _failures.Where(failure => failure.Value >= ChecksBeforeWarning).Select(failure => failure.Key);

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var checkedAt = time.GetTimestamp();
        while (true)
        {
            var state = feed.Current;
            if (state is not null && FailsafeRules.AppliesTo(state.View, node))
            {
                udp.Key = FailsafeDatagram.DeriveKey(keys.LoadClusterKey()); // An eviction rotates it.
                var isDue = feed.Trouble is null && time.GetElapsedTime(checkedAt) >= Interval - PingTimeout;
                var problems = await Task.WhenAll(
                    Enumerable
                        .Range(0, UdpFailsafeNetwork.Networks)
                        .Select(network => CheckAsync(state.View, network, isDue, cancellationToken))
                );
                if (isDue)
                {
                    Record(problems.SelectMany(found => found).OfType<string>());
                    checkedAt = time.GetTimestamp();
                }
            }

            await feed.WaitForNewsAsync(state, Interval, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task<string?[]> CheckAsync(
        ClusterView view,
        int network,
        bool ping,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (!udp.EnsureListening(network) || !ping)
                return [];
        }
        catch (SocketException error)
        {
            var endpoint = UdpFailsafeNetwork.EndpointOf(view.Nodes.GetValueOrDefault(node).Value, network);
            return
            [
                $"Node {node} cannot listen on UDP {endpoint} for failsafe mode: {error.Message}. Check the address.",
            ];
        }

        return await Task.WhenAll(
            FailsafeRules
                .PeersOf(view, node)
                .Where(peer => view.Leases.GetValueOrDefault(peer.Name).Value?.State == LeaseState.Live)
                .Select(peer => PingAsync(peer, network, cancellationToken))
        );
    }

    private async Task<string?> PingAsync(NodeRecord peer, int network, CancellationToken cancellationToken)
    {
        if (UdpFailsafeNetwork.EndpointOf(peer, network) is not { } endpoint)
        {
            return $"Node {peer.Name} has no second address, so failsafe mode cannot use the second network. "
                + $"Set one: holdfast node set {peer.Name} secondAddress=ADDRESS";
        }

        return await udp.PingAsync(peer.Name, network, PingTimeout, cancellationToken)
            ? null
            : $"Node {peer.Name} does not answer {node} on UDP {endpoint}, so failsafe mode cannot use this path. "
                + "Check the network and the firewall.";
    }

    private void Record(IEnumerable<string> problems)
    {
        var before = Warnings.ToList();
        _failures = problems
            .Distinct()
            .ToDictionary(problem => problem, problem => _failures.GetValueOrDefault(problem) + 1);
        foreach (var warning in Warnings.Except(before))
            journal.Add("failsafe.path-failed", warning);
        if (before.Count > 0 && !Warnings.Any())
            journal.Add(
                "failsafe.path-restored",
                $"Node {node} reaches all running nodes on all failsafe paths again."
            );
    }
}
