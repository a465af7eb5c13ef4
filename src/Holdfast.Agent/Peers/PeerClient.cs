using System.Net.Http.Json;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Features;
using Holdfast.Agent.Looks;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Tracing;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Peers;

/// <summary>Speaks to the other nodes' API over mutual TLS. The dead are never waited for: only nodes whose lease lives are asked, and each only briefly.</summary>
internal sealed class PeerClient : IPeers, IDisposable
{
    /// <summary>How long a node that lives is waited for on the way to a takeover.</summary>
    public static readonly TimeSpan TakeoverLimit = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a node that lives is waited for when a person waits: no answer means that something goes unchecked.</summary>
    public static readonly TimeSpan InquiryLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long the machine at the other end may acknowledge nothing before a connection is given up.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan EventsLimit = TimeSpan.FromSeconds(2);
    private const int TcpUserTimeout = 18; // tcp(7); no member of SocketOptionName is it.
    private readonly HttpClient _http;
    private readonly Func<FeedState?> _state;
    private readonly INodeClock _clock;
    private readonly NodeName _self;
    private static readonly TimeSpan LinkLimit = TimeSpan.FromSeconds(1);
    private readonly TimeSpan _askLimit;
    private readonly NodeKeys _keys;

    public PeerClient(NodeName self, NodeKeys keys, Func<FeedState?> state, INodeClock clock, TimeSpan askLimit)
    {
        (_self, _state, _clock, _askLimit) = (self, state, clock, askLimit);
        (_keys, _http) = (keys, ForNode(keys, askLimit));
        _http.Timeout = OwnCommand.Limit + InquiryLimit; // Until an answer begins: a node's own command says that it takes too long before this does.
    }

    /// <summary>A client that shows this node's certificate and trusts only the cluster's authority.</summary>
    public static HttpClient ForNode(NodeKeys keys, TimeSpan connectTimeout) => new(new TracedHandler(new NodeCertificateHandler(keys.CurrentCertificate, () => HandlerFor(keys, connectTimeout)), "ask peer"));

    /// <summary>What such a client is made of.</summary>
    public static SocketsHttpHandler HandlerFor(NodeKeys keys, TimeSpan connectTimeout)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = connectTimeout, ConnectCallback = ConnectAsync, PooledConnectionIdleTimeout = TimeSpan.FromMinutes(2), PooledConnectionLifetime = TimeSpan.FromMinutes(2) }; // A renewed certificate is shown soon.
        handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => keys.CurrentCertificate().TargetCertificate;
        AuthorityTrust.Require(handler.SslOptions, keys.Authorities);
        return handler;
    }

    /// <summary>
    /// A client for the first contact with a cluster, before this node has a certificate. What the other side claims to be is
    /// asked without trust, compared with the fingerprint that the token carries, and only then trusted.
    /// </summary>
    /// <exception cref="HoldfastException">Codes <c>join.not-this-cluster</c>, <c>node.unreachable</c>, <c>token.authority-replaced</c>.</exception>
    public static async Task<HttpClient> ForJoiningAsync(JoinToken token, CancellationToken cancellationToken)
    {
        using var curious = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = TimeSpan.FromSeconds(5) };
        AuthorityTrust.Judge(curious.SslOptions, static (_, _) => true);
        using var http = new HttpClient(curious) { Timeout = TimeSpan.FromSeconds(10) };
        X509Certificate2 authority;
        try
        {
            // Which one the token names is no secret, and lets the other side say why it is not the present one.
            using var answer = await http.GetAsync($"https://{token.Address}/v1/peer/authority?fingerprint={token.AuthorityFingerprint}", cancellationToken);
            if (!answer.IsSuccessStatusCode) throw Refused(token, await ProblemAsync(answer, cancellationToken));
            authority = X509Certificate2.CreateFromPem(await answer.Content.ReadAsStringAsync(cancellationToken));
        }
        catch (Exception exception) when (exception is HttpRequestException or CryptographicException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "node.unreachable", $"{token.Address} (from the join token) does not answer: {exception.Message}", "Check the network and that the Holdfast agent runs there.", exception);
        }

        if (authority.GetCertHashString(HashAlgorithmName.SHA256) != token.AuthorityFingerprint)
            throw new HoldfastException(ErrorKind.Forbidden, "join.not-this-cluster", $"{token.Address} does not belong to the cluster that issued the token.", "Create a new token with 'holdfast cluster token' on a node of the cluster.");
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = TimeSpan.FromSeconds(5) };
        AuthorityTrust.Require(handler.SslOptions, () => [authority]);
        return new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(60) };
    }

    /// <summary>
    /// Whether a node says that the authorities which this one trusts were replaced. Nobody vouches for the answer. One whose certificate is of an authority that this node does trust, as all are while an authority
    /// is being replaced, is not asked.
    /// </summary>
    /// <param name="keys">This node's.</param>
    /// <param name="address">Where to ask, <c>host:port</c>.</param>
    /// <param name="cancellationToken">Ends the asking: then nobody said so.</param>
    public static async Task<bool> SaysReplacedAsync(NodeKeys keys, string address, CancellationToken cancellationToken)
    {
        using var curious = new SocketsHttpHandler { UseProxy = false };
        var showsSuccessor = false;
        AuthorityTrust.Judge(curious.SslOptions, (shown, _) =>
        {
            // Not by its validity: a CA that has expired here and was extended there has not been replaced.
            using var certificate = new X509Certificate2(shown);
            if (keys.Authorities().Any(authority => ClusterAuthority.HasSigned(authority, certificate))) return false;

            // The others knew an expired CA by the fingerprint of its extension. A certificate begins with its CA.
            var own = keys.Authority();
            showsSuccessor = own.NotAfter.ToUniversalTime() < TimeProvider.System.GetUtcNow()
                && certificate.Issuer == own.Subject && certificate.NotBefore > own.NotBefore;
            return true;
        });
        using var http = new HttpClient(curious);
        try
        {
            using var answer = await http.GetAsync($"https://{address}/v1/peer/authority?fingerprint={ClusterAuthority.FingerprintOf(keys.Authority())}", cancellationToken);
            if (showsSuccessor) return true;
            return !answer.IsSuccessStatusCode && (await ProblemAsync(answer, cancellationToken)).Code == JoinToken.AuthorityReplacedCode;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    // Whoever answered is not trusted yet: only the code is taken from it, not what it would have people do.
    private static HoldfastException Refused(JoinToken token, HoldfastException told) => told.Code == JoinToken.AuthorityReplacedCode ? JoinToken.AuthorityReplaced()
        : new HoldfastException(ErrorKind.Unavailable, "node.unreachable", $"{token.Address} (from the join token) did not return its certificate authority.", "See 'holdfast cluster status' there, then try again.", told);

    /// <inheritdoc/>
    public async Task<(NodeName Node, string Target)?> WhoMountsAsync(string fileSystemUuid, CancellationToken cancellationToken)
    {
        var answers = await AskAllAsync($"v1/peer/mounts/{Uri.EscapeDataString(fileSystemUuid)}", PeerJson.Default.MountAnswer, _askLimit, cancellationToken);
        foreach (var (node, answer) in answers)
        {
            if (answer.Target is { } target) return (node, target);
        }

        return null;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<NodeName>> WhoHasLinkAsync(string address, string? interfaceName, CancellationToken cancellationToken)
    {
        var query = $"address={Uri.EscapeDataString(address)}&interface={Uri.EscapeDataString(interfaceName ?? "")}";
        var answers = await AskAllAsync($"v1/peer/link?{query}", PeerJson.Default.LinkAnswer, LinkLimit, cancellationToken);
        return [.. answers.Where(answer => answer.Answer.IsUp).Select(answer => answer.Node)
            .Where(node => _state()?.View.Nodes.GetValueOrDefault(node).Value is { Kind: NodeKind.Member })];
    }

    /// <summary>The events of the other nodes that answer.</summary>
    public async Task<IEnumerable<ClusterEvent>> EventsAsync(int limit, CancellationToken cancellationToken) =>
        (await AskAllAsync($"v1/peer/events?limit={limit}", ApiJson.Default.IReadOnlyListClusterEvent, EventsLimit, cancellationToken)).SelectMany(answer => answer.Answer);

    /// <summary>Asks a node to check a declaration with its own eyes; null when it does not answer.</summary>
    public async Task<IReadOnlyList<SpecProblem>?> CheckAsync(NodeRecord node, string yaml, CancellationToken cancellationToken)
    {
        if (_state() is { } state && !IsUp(state, node.Name, _clock.Now)) return null;
        try
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(TimeSpan.FromSeconds(10));
            using var response = await _http.PostAsync(Address(node, "v1/peer/check"), new StringContent(yaml), limit.Token);
            return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync(PeerJson.Default.IReadOnlyListSpecProblem, limit.Token) : null;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Has a node renew its certificate.</summary>
    /// <returns>What it did, one sentence.</returns>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public async Task<string> RenewAsync(NodeRecord node, CancellationToken cancellationToken) =>
        (await SendAsync(_http, Address(node, "v1/peer/renew"), new PeerPromoteRequest(node.Name.Value), PeerJson.Default.PeerPromoteRequest, ApiJson.Default.Done, cancellationToken)).Message;

    /// <summary>Has a node without roles restart on what is installed there.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task RestartAsync(NodeRecord node, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(node, "v1/peer/restart"), new PeerPromoteRequest(node.Name.Value), PeerJson.Default.PeerPromoteRequest, ApiJson.Default.Done, cancellationToken);

    /// <summary>Has a node restart its member of etcd with another timing; answers when that member answers again.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task UseStoreProfileAsync(NodeRecord node, string profile, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(node, $"v1/peer/store-profile/{profile}"), new PeerPromoteRequest(node.Name.Value), PeerJson.Default.PeerPromoteRequest, ApiJson.Default.Done, cancellationToken);

    /// <summary>Has a node restart its member of etcd so that it trusts the present authorities; answers when that member answers again.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task UseStoreTrustAsync(NodeRecord node, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(node, "v1/peer/store-trust"), new PeerPromoteRequest(node.Name.Value), PeerJson.Default.PeerPromoteRequest, ApiJson.Default.Done, cancellationToken);

    /// <summary>Has a node rehearse a role.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task<RehearsalAnswer> RehearseAsync(NodeRecord node, RoleName role, TimeSpan? freeze, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(node, $"v1/peer/rehearse/{role}{(freeze is { } limit ? $"?freeze={Durations.Format(limit)}" : "")}"), new PeerPromoteRequest(node.Name.Value), PeerJson.Default.PeerPromoteRequest, ApiJson.Default.RehearsalAnswer, cancellationToken);

    /// <summary>Has the owner of a role hold its disks still.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task FreezeAsync(NodeRecord owner, RoleName role, PeerFreezeRequest request, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(owner, $"v1/peer/freeze/{role}"), request, PeerJson.Default.PeerFreezeRequest, ApiJson.Default.Done, cancellationToken);

    /// <summary>Puts the thaw off once more.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task KeepFrozenAsync(NodeRecord owner, RoleName role, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(owner, $"v1/peer/freeze/{role}/keep"), new PeerPromoteRequest(owner.Name.Value), PeerJson.Default.PeerPromoteRequest, ApiJson.Default.Done, cancellationToken);

    /// <summary>Has the owner let writers go on.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task<PeerThawAnswer> ThawAsync(NodeRecord owner, RoleName role, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(owner, $"v1/peer/thaw/{role}"), new PeerPromoteRequest(owner.Name.Value), PeerJson.Default.PeerPromoteRequest, PeerJson.Default.PeerThawAnswer, cancellationToken);

    /// <summary>Has a node inspect one of its disks.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task<DiskFacts> InspectDiskAsync(NodeRecord node, InspectDiskRequest request, CancellationToken cancellationToken) =>
        SendAsync(_http, Address(node, "v1/peer/inspect-disk"), request, DisasterRecoveryJson.Default.InspectDiskRequest, DisasterRecoveryJson.Default.DiskFacts, cancellationToken);

    /// <summary>Asks the nodes that are up which certificate they present for the console.</summary>
    public async Task<IEnumerable<ServedCertificate>> ConsoleCertificatesAsync(CancellationToken cancellationToken) =>
        (await AskAllAsync("v1/peer/console-certificate", KeysJson.Default.ServedCertificate, EventsLimit, cancellationToken)).Select(answer => answer.Answer);

    /// <summary>Has a node look at something on it.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task<byte[]> LookAsync(NodeRecord node, LookRequest request, CancellationToken cancellationToken) => PostForBytesAsync(node, "v1/peer/look", request, ApiJson.Default.LookRequest, cancellationToken);

    /// <summary>Has a node change something about a snapshot.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task<byte[]> ActOnSnapshotAsync(NodeRecord node, string snapshot, SnapshotActRequest request, CancellationToken cancellationToken) =>
        PostForBytesAsync(node, $"v1/peer/snapshots/{Uri.EscapeDataString(snapshot)}", request, ApiJson.Default.SnapshotActRequest, cancellationToken);

    /// <summary>Has a node change something about a vault.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public Task<byte[]> ActOnVaultAsync(NodeRecord node, VaultActRequest request, CancellationToken cancellationToken) => PostForBytesAsync(node, "v1/peer/vault", request, ApiJson.Default.VaultActRequest, cancellationToken);

    /// <summary>Passes on what a node reads out of a snapshot.</summary>
    /// <param name="begin">Called once there is something to pass on; where it goes.</param>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public async Task DumpAsync(NodeRecord node, DumpRequest request, Func<Stream> begin, CancellationToken cancellationToken)
    {
        using var answer = await PostAsync(node, "v1/peer/dump", request, ApiJson.Default.DumpRequest, cancellationToken);
        await (await answer.Content.ReadAsStreamAsync(cancellationToken)).CopyToAsync(begin(), cancellationToken);
    }

    /// <summary>Opens a connection to a node that leaves HTTP for another protocol.</summary>
    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public async Task<Stream> UpgradeAsync(NodeRecord node, string path, CancellationToken cancellationToken)
    {
        try
        {
            using var message = new HttpRequestMessage(HttpMethod.Get, Address(node, path)) { Headers = { { "Connection", "Upgrade" }, { "Upgrade", "holdfast" } } };
            var answer = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (answer.StatusCode == System.Net.HttpStatusCode.SwitchingProtocols) return await answer.Content.ReadAsStreamAsync(cancellationToken);
            using (answer)
            {
                if (answer.StatusCode != System.Net.HttpStatusCode.NotFound) throw await ProblemAsync(answer, cancellationToken);
                throw new HoldfastException(ErrorKind.Unavailable, "node.answer", $"Node {node.Name} runs an earlier release, which cannot do this.", "Finish the rolling upgrade.");
            }
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "node.unreachable", $"Node {node.Name} cannot be reached: {exception.Message}", "Check the network and that the Holdfast agent runs there.", exception);
        }
    }

    // What was sent over an open connection to a node that has just lost its power is never answered, and a restart there or a rehearsal may take minutes: so it is TCP that has to notice.
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)SilenceLimit.TotalSeconds / 2);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout, BitConverter.GetBytes((int)SilenceLimit.TotalMilliseconds));
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="HoldfastException">Code <c>node.unreachable</c>, or the problem that it answered with.</exception>
    public async Task<byte[]> PostForBytesAsync<T>(NodeRecord node, string path, T request, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        using var answer = await PostAsync(node, path, request, type, cancellationToken);
        return await answer.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    /// <summary>Like <see cref="PostForBytesAsync"/>, but waits as long as the node's connection is alive.</summary>
    public async Task<byte[]> PostWithoutLimitAsync<T>(
        NodeRecord node, string path, T request, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        using var http = ForNode(_keys, _askLimit);
        http.Timeout = Timeout.InfiniteTimeSpan;
        using var answer = await PostAsync(http, node, path, request, type, cancellationToken);
        return await answer.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    private Task<HttpResponseMessage> PostAsync<T>(
        NodeRecord node, string path, T request, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        PostAsync(_http, node, path, request, type, cancellationToken);

    private async Task<HttpResponseMessage> PostAsync<T>(HttpClient http,
        NodeRecord node, string path, T request, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        try
        {
            using var message = new HttpRequestMessage(HttpMethod.Post, Address(node, path)) { Content = JsonContent.Create(request, type) };
            var answer = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (answer.IsSuccessStatusCode) return answer;
            using (answer) throw await ProblemAsync(answer, cancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "node.unreachable", $"Node {node.Name} cannot be reached: {exception.Message}", "Check the network and that the Holdfast agent runs there.", exception);
        }
    }

    /// <summary>Asks one node, whether or not its lease lives; null when it does not answer.</summary>
    public async Task<T?> TryAskAsync<T>(NodeRecord node, string path, JsonTypeInfo<T> type, TimeSpan within, CancellationToken cancellationToken) =>
        (await AskAsync(node, path, type, within, cancellationToken)).Answer;

    /// <summary>Sends a request to the first node that answers.</summary>
    /// <exception cref="HoldfastException">The problem that the node answered with.</exception>
    public static async Task<T> SendAsync<TBody, T>(HttpClient http, Uri address, TBody body, JsonTypeInfo<TBody> bodyType, JsonTypeInfo<T> answerType, CancellationToken cancellationToken)
    {
        HttpResponseMessage response;
        try
        {
            response = await http.PostAsJsonAsync(address, body, bodyType, cancellationToken);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            throw new HoldfastException(ErrorKind.Unavailable, "node.unreachable", $"{address.Authority} cannot be reached: {exception.Message}", "Check the network and that the Holdfast agent runs there.", exception);
        }

        using (response)
        {
            if (!response.IsSuccessStatusCode) throw await ProblemAsync(response, cancellationToken);
            return (await response.Content.ReadFromJsonAsync(answerType, cancellationToken))!;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private static async Task<HoldfastException> ProblemAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        try
        {
            if (await response.Content.ReadFromJsonAsync(ApiJson.Default.ApiProblem, cancellationToken) is { } problem)
                return ApiProblems.ToException(problem);
        }
        catch (JsonException)
        {
        }

        if (response.StatusCode == System.Net.HttpStatusCode.NotFound)
            return new HoldfastException(ErrorKind.Unavailable, "node.answer", "The node runs an earlier release, which does not support this request.", "Finish the rolling upgrade.");
        return new HoldfastException(ErrorKind.Unavailable, "node.answer", $"The node answered {(int)response.StatusCode}.", "See its log.");
    }

    private async Task<IReadOnlyList<(NodeName Node, T Answer)>> AskAllAsync<T>(string path, JsonTypeInfo<T> type, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (_state() is not { } state) return [];
        var now = _clock.Now;
        var asked = state.View.Nodes.Values.Select(node => node.Value)
            .Where(node => node.Name != _self && node is { Intent: not NodeIntent.Evicted, Kind: not NodeKind.Client } && IsUp(state, node.Name, now))
            .Select(node => AskAsync(node, path, type, limit, cancellationToken)).ToList();
        var answers = await Task.WhenAll(asked);
        return [.. answers.Where(answer => answer.Answer is not null).Select(answer => (answer.Node, answer.Answer!))];
    }

    private async Task<(NodeName Node, T? Answer)> AskAsync<T>(NodeRecord node, string path, JsonTypeInfo<T> type, TimeSpan within, CancellationToken cancellationToken) =>
        (node.Name, await TryGetAsync(_http, Address(node, path), type, within, cancellationToken));

    /// <summary>Returns null unless a whole answer arrives in time. A node that restarts can end a connection at any point.</summary>
    internal static async Task<T?> TryGetAsync<T>(HttpClient http, Uri address, JsonTypeInfo<T> type, TimeSpan within, CancellationToken cancellationToken)
    {
        try
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(within);
            return await http.GetFromJsonAsync(address, type, limit.Token);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or SocketException or JsonException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return default;
        }
    }

    private static bool IsUp(FeedState state, NodeName node, ClockReading now) =>
        state.View.Leases.TryGetValue(node, out var lease) && lease.Value.State == LeaseState.Live
        && state.Sightings.TryGetValue(node, out var seen) && now.ObservedSince(seen.FirstSeen) < lease.Value.Duration;

    private static Uri Address(NodeRecord node, string path) => new UriBuilder("https", node.Address, node.ApiPort, path.Split('?')[0]) { Query = path.Contains('?') ? path.Split('?')[1] : "" }.Uri;
}
