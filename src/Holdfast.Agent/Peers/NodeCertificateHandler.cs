using System.Net.Security;
using System.Security.Cryptography;

namespace Holdfast.Agent.Peers;

/// <summary>
/// Starts a new connection pool when this node's certificate changes. A connection keeps the certificate that it was
/// opened with, and after two renewals the other nodes no longer accept that one.
/// </summary>
internal sealed class NodeCertificateHandler(
    Func<SslStreamCertificateContext> certificate,
    Func<HttpMessageHandler> createPool
) : HttpMessageHandler
{
    private readonly Lock _gate = new();
    private SslStreamCertificateContext? _certificate;
    private HttpMessageInvoker? _pool;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    ) => CurrentPool().SendAsync(request, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _pool?.Dispose();
        base.Dispose(disposing);
    }

    private SslStreamCertificateContext? TryGetCertificate()
    {
        try
        {
            return certificate();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return _certificate; // Open connections still work, and a new one reports the error.
        }
    }

    private HttpMessageInvoker CurrentPool()
    {
        lock (_gate)
        {
            // The old pool may have requests in flight, so it is left to close its connections when they are idle.
            var current = TryGetCertificate();
            if (_pool is null || current != _certificate)
                (_certificate, _pool) = (current, new HttpMessageInvoker(createPool()));
            return _pool;
        }
    }
}
