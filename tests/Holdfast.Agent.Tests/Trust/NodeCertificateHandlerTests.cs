using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Peers;

namespace Holdfast.Agent.Tests.Trust;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class NodeCertificateHandlerTests
{
    [Fact]
    public async Task Connections_are_reused_until_the_certificate_is_renewed()
    {
        var (certificate, pools) = (NewCertificate(), 0);
        using var http = new HttpClient(
            new NodeCertificateHandler(() => certificate, () => new NamedPool($"{++pools}"))
        );
        var peer = new Uri("https://peer/");

        string[] before = [await http.GetStringAsync(peer), await http.GetStringAsync(peer)];
        certificate = NewCertificate();

        Assert.Equal(["1", "1", "2"], (string[])[.. before, await http.GetStringAsync(peer)]);
    }

    private static SslStreamCertificateContext NewCertificate()
    {
        using var key = ECDsa.Create();
        var now = TimeProvider.System.GetUtcNow();
        var certificate = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now,
            now.AddDays(1)
        );
        return SslStreamCertificateContext.Create(certificate, null, offline: true);
    }

    private sealed class NamedPool(string name) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        ) => Task.FromResult(new HttpResponseMessage { Content = new StringContent(name) });
    }
}
