using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Holdfast.Store.Tests;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class AuthorityTrustTests
{
    [Fact]
    public async Task A_stranger_cannot_have_a_node_ask_an_address_that_its_certificate_names()
    {
        using TcpListener bait = new(IPAddress.Loopback, 0), node = new(IPAddress.Loopback, 0);
        bait.Start();
        node.Start();
        using var certificate = StrangersCertificate.WithIssuerAt($"http://{bait.LocalEndpoint}/issuer.crt");
        var shown = SslStreamCertificateContext.Create(certificate, null, offline: true); // By both sides: neither may follow it.
        var asking = new SslClientAuthenticationOptions { TargetHost = "node", ClientCertificateContext = shown };
        AuthorityTrust.Judge(asking, (_, _) => true);
        using var connection = new TcpClient();
        await connection.ConnectAsync((IPEndPoint)node.LocalEndpoint);
        await using SslStream client = new(connection.GetStream()), server = new((await node.AcceptTcpClientAsync()).GetStream());

        var handshake = Task.WhenAll(server.AuthenticateAsServerAsync(AuthorityTrust.Serve(shown, other => AuthorityTrust.IsGood(other!, []))), client.AuthenticateAsClientAsync(asking));

        await Assert.ThrowsAsync<AuthenticationException>(() => handshake);
        Assert.False(bait.Pending());
    }
}
