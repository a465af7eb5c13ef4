using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;

namespace Holdfast.Agent.Recovery;

/// <summary>Asks the other nodes what a recovery here must respect, and answers the same question (ADR 179).</summary>
internal sealed class RecoverySurvey(LocalNode local, NodeCondition condition, StoreSearch search, StoreCopy copy)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CopyLimit = TimeSpan.FromSeconds(60);

    private readonly ConcurrentDictionary<string, bool> _callers = new();
    private volatile RecoveryPhase _phase;

    /// <summary>Announces a recovery here. It comes before the survey, so one of two sees the other.</summary>
    public void Announce(RecoveryPhase phase) => _phase = phase;

    /// <summary>Remembers a node that has called. It may have joined while this one was away.</summary>
    public void Remember(IPAddress? caller)
    {
        if (caller is not null)
            _callers[$"{(caller.IsIPv4MappedToIPv6 ? caller.MapToIPv4() : caller)}"] = true;
    }

    public PeerRecoveryState Describe()
    {
        var (identity, keys, state) = (local.Identity, local.Keys!, local.Feed.Current);
        using var certificate = keys.LoadCertificate();
        var evicted =
            from node in state?.View.Nodes.Values ?? []
            where node.Value.Intent == NodeIntent.Evicted
            from serial in node.Value.Serials()
            select serial;
        return new(
            identity.ClusterId,
            identity.Node,
            identity.Address,
            certificate.SerialNumber,
            identity.Generation,
            identity.StoreId,
            local.Feed.Trouble is null,
            condition.LeftBehind is null && copy.Exists,
            _phase,
            Convert.ToHexString(SHA256.HashData(keys.LoadClusterKey())),
            [.. identity.Voters.Union(search.Peers)],
            [.. keys.RevokedSerials().Union(evicted)]
        );
    }

    /// <param name="serial">That of the caller's certificate.</param>
    public async Task<PeerRecoveryState> AnswerAsync(string serial, bool withRevision, CancellationToken stop)
    {
        // Reading the copy can stop the member for a moment, which a revoked node must not be able to cause.
        var own = Describe();
        if (!withRevision || own is not { HasCopy: true, Quorate: false, Phase: not RecoveryPhase.Running })
            return own;
        return own.Revoked.Contains(serial) ? own : own with { Revision = await copy.FindRevisionAsync(stop) };
    }

    /// <summary>Asks the nodes that this one knows of, and those that they know of, except revoked ones.</summary>
    /// <param name="source">The records to recover from, if they have been read.</param>
    public async Task<List<PeerRecoveryState>> AskAsync(ClusterView? source, CancellationToken stop)
    {
        var own = Describe();
        var listed = source is null ? [] : new VoterRoster(source).Nodes.Select(node => node.Address);
        List<PeerRecoveryState> peers = [];
        HashSet<string> asked = [own.Address];
        using var http = PeerClient.ForNode(local.Keys!, AskLimit);
        for (List<string> next = [.. own.Addresses, .. listed, .. _callers.Keys]; next.Count > 0; )
        {
            var unasked = next.Where(asked.Add).ToList();
            var answers = await Task.WhenAll(unasked.Select(address => AskOneAsync(http, address, false, stop)));
            var found = answers
                .OfType<PeerRecoveryState>()
                .Where(peer => peer.ClusterId == own.ClusterId && !own.Revoked.Contains(peer.Serial))
                .ToList();
            peers.AddRange(found);
            next = [.. found.SelectMany(peer => peer.Addresses)];
        }

        return peers;
    }

    /// <summary>Asks the nodes that have a copy for its revision.</summary>
    /// <exception cref="HoldfastException">Code <c>recover.copy-unknown</c>.</exception>
    public async Task<PeerRecoveryState[]> AskCopiesAsync(IEnumerable<PeerRecoveryState> peers, CancellationToken stop)
    {
        using var http = PeerClient.ForNode(local.Keys!, AskLimit);
        return await Task.WhenAll(peers.Where(peer => peer.HasCopy).Select(AskCopyAsync));

        async Task<PeerRecoveryState> AskCopyAsync(PeerRecoveryState peer) =>
            await AskOneAsync(http, peer.Address, true, stop)
            ?? throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.copy-unknown",
                $"Node {peer.Node} has a copy of the store, but did not report how recent it is.",
                $"Try again. To recover without that copy, first stop Holdfast on {peer.Node}."
            );
    }

    private Task<PeerRecoveryState?> AskOneAsync(
        HttpClient http,
        string address,
        bool withRevision,
        CancellationToken stop
    )
    {
        var uri = new UriBuilder("https", address, local.Identity.ApiPort, "v1/peer/recovery")
        {
            Query = withRevision ? "copy=true" : "",
        };
        var limit = withRevision ? CopyLimit : AskLimit;
        return PeerClient.TryGetAsync(http, uri.Uri, PeerRecoveryJson.Default.PeerRecoveryState, limit, stop);
    }
}
