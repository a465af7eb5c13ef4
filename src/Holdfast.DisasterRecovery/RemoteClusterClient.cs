using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Store;

namespace Holdfast.DisasterRecovery;

/// <summary>
/// Calls a cluster from outside, over mutual TLS with the manifest's certificate. A request that finds a node
/// unavailable is repeated on the next, so it must be idempotent.
/// </summary>
internal sealed class RemoteClusterClient : IClusterClient, IDisposable
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    private readonly X509Certificate2 _certificate;
    private readonly X509Certificate2Collection _authorities = [];
    private readonly TimeProvider _time;
    private readonly List<NodeApiClient> _nodes;
    private int _current;

    /// <exception cref="HoldfastException">Code <c>recover.no-node-api</c>.</exception>
    public RemoteClusterClient(ClusterManifest manifest, TimeProvider time)
    {
        if (manifest is not { ClientCertificate: { } pem, Keys.Authorities: { } authorities })
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.no-node-api",
                $"Cluster {manifest.Layout.Name} is a single node, which accepts no network connections.",
                "Run the command on that node."
            );
        _time = time;
        _certificate = X509Certificate2.CreateFromPem(pem, pem);
        _authorities.ImportFromPem(authorities);
        _nodes =
        [
            .. from node in manifest.Layout.Nodes
            where node.Kind != NodeKind.Client
            select new NodeApiClient($"node {node.Name}", stop => ConnectAsync(node, stop), time),
        ];
    }

    /// <summary>Sets how long a node may take to respond.</summary>
    public void SetAnswerLimit(TimeSpan limit) => _nodes.ForEach(node => node.AnswerLimit = limit);

    public Task<T> CallAsync<T>(Contract<T> call, CancellationToken cancellationToken) =>
        OnAnyNodeAsync(node => node.CallAsync(call, cancellationToken));

    public Task<T> CallAsync<TBody, T>(Contract<TBody, T> call, TBody body, CancellationToken cancellationToken) =>
        OnAnyNodeAsync(node => node.CallAsync(call, body, cancellationToken));

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _certificate.Dispose();
    }

    private async Task<T> OnAnyNodeAsync<T>(Func<NodeApiClient, Task<T>> call)
    {
        List<HoldfastException> errors = [];
        var first = _current;
        for (var i = 0; i < _nodes.Count; i++)
        {
            try
            {
                var index = (first + i) % _nodes.Count;
                var response = await call(_nodes[index]);
                _current = index;
                return response;
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
            {
                errors.Add(error);
            }
        }

        throw new HoldfastException(
            ErrorKind.Unavailable,
            "recover.cluster-unavailable",
            $"No node could serve the request. {string.Join(' ', errors.Select(error => error.Message).Distinct())}",
            "Check the network and the quorum. Nodes also close the connection if the manifest's certificate was revoked; see 'holdfast access list'."
        );
    }

    private async ValueTask<Stream> ConnectAsync(LayoutNode node, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(ConnectLimit, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = node.Name,
            LocalCertificateSelectionCallback = (_, _, _, _, _) => _certificate,
        };
        AuthorityTrust.Require(options, () => _authorities);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(node.Address, node.ApiPort, either.Token);
            var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await tls.AuthenticateAsClientAsync(options, either.Token);
            return tls;
        }
        catch (Exception error)
            when (error is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            socket.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            var why = limit.IsCancellationRequested ? "timed out" : error.Message.TrimEnd('.');
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "node.unreachable",
                $"Node {node.Name} at {node.Address} cannot be reached: {why}.",
                null,
                error
            );
        }
    }
}
