using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;

namespace Holdfast.Agent.Peers;

/// <summary>Tells a node with an expired certificate from one that is down.</summary>
/// <remarks>The answer is not authenticated, so it may only be reported.</remarks>
internal static class PeerExpiry
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>When the node's certificate or its CA expired; null if neither has, or it does not answer.</summary>
    public static async Task<DateTimeOffset?> FindAsync(string address, int port, CancellationToken cancellationToken)
    {
        var end = DateTime.MaxValue;
        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        AuthorityTrust.Judge(handler.SslOptions, (shown, _) =>
        {
            using var certificate = new X509Certificate2(shown);
            end = certificate.NotAfter.ToUniversalTime();
            return true;
        });
        using var http = new HttpClient(handler) { Timeout = Limit, MaxResponseContentBufferSize = 1 << 16 };
        try
        {
            var uri = new Uri($"https://{DoorAddress.At(address, port)}/v1/peer/authority");
            using var authority = X509Certificate2.CreateFromPem(await http.GetStringAsync(uri, cancellationToken));
            DateTimeOffset first = new[] { end, authority.NotAfter.ToUniversalTime() }.Min();
            return first < TimeProvider.System.GetUtcNow() ? first : null;
        }
        catch (Exception error)
            when (error is HttpRequestException or CryptographicException or OperationCanceledException)
        {
            return null;
        }
    }
}
