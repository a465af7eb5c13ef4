using System.Collections.Concurrent;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Status;

/// <summary>Finds out which of the nodes that count as down are running with an expired certificate.</summary>
internal sealed class ExpiredPeers(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Probe> _probes = new();

    /// <param name="patience">How long to wait for a new probe. A machine that is off never answers.</param>
    public async Task<List<ClusterWarning>> WarningsAsync(IEnumerable<NodeRecord> down, TimeSpan patience)
    {
        var probes = down.ToDictionary(node => node.Name.Value, ProbeOf);
        foreach (var name in _probes.Keys.Except(probes.Keys))
            _probes.TryRemove(name, out _);
        var young = probes.Values.Where(probe => probe.Earlier is null && time.GetElapsedTime(probe.Begun) < patience);
        if (Task.WhenAll(young.Select(probe => probe.Result)) is { IsCompleted: false } pending)
            await Task.WhenAny(pending, Task.Delay(patience, time));
        return
        [
            .. from entry in probes
            let end = entry.Value.Expiry
            where end is not null
            select new ClusterWarning(
                $"Node {entry.Key} is running, but its certificate expired at {Phrases.Instant(end.Value)}. "
                    + $"To renew it, {CertificateExpiry.TokenAdvice(entry.Key)}",
                SuggestedAction.Show($"node:{entry.Key}")
            ),
        ];
    }

    private Probe ProbeOf(NodeRecord node)
    {
        var last = _probes.GetValueOrDefault(node.Name.Value);
        return last is not null && time.GetElapsedTime(last.Begun) < Interval
            ? last
            : _probes[node.Name.Value] = new(
                time.GetTimestamp(),
                PeerExpiry.FindAsync(node.Address, node.ApiPort, CancellationToken.None),
                last?.Expiry
            );
    }

    /// <param name="Earlier">The last result, which counts until this probe has one.</param>
    private sealed record Probe(long Begun, Task<DateTimeOffset?> Result, DateTimeOffset? Earlier)
    {
        public DateTimeOffset? Expiry => Result.IsCompletedSuccessfully ? Result.Result : Earlier;
    }
}
