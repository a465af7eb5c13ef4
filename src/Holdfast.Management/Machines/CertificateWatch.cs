using System.Collections.Concurrent;
using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;

namespace Holdfast.Management.Machines;

/// <summary>When the certificates on the nodes end: asked of each that is up from time to time, and kept while it is away, for its time goes on.</summary>
internal sealed class CertificateWatch(AgentLink agent, ClusterFollower follower, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);
    private readonly ConcurrentDictionary<string, IReadOnlyList<CertificateInfo>> _known = new(StringComparer.Ordinal);
    private readonly NodeRounds _rounds = new(follower, Interval, time);

    /// <summary>Gets a number that grows whenever a node has reported its certificates.</summary>
    public int Version { get; private set; }

    /// <summary>Looks at a node that was never seen soon, at every one each ten minutes.</summary>
    public Task<TimeSpan> RunAsync(CancellationToken cancellationToken) =>
        _rounds.RunAsync(node => LookAsync(node.Name, cancellationToken));

    /// <summary>The certificates on a node, as it told last; null when it never did.</summary>
    public IReadOnlyList<CertificateInfo>? Find(string node) => _known.GetValueOrDefault(node);

    private async Task LookAsync(string node, CancellationToken cancellationToken)
    {
        try
        {
            var told = await agent.CallAsync(NodesApi.Test.At(node), cancellationToken);
            if (!told.Works) return;
            _known[node] = told.Certificates;
            Version++;
        }
        catch (HoldfastException)
        {
            // What it told last still counts.
        }
    }
}
