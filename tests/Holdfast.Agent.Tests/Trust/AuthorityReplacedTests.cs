using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Trust;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Trust;

/// <summary>What a node trusts while one authority follows another, with everything that was made before living on.</summary>
[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class AuthorityReplacedTests : IDisposable
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly NodeName Node = new("a");
    private readonly TempDirectory _directory = new("holdfast-authority-");
    private readonly ClusterAuthority _old = ClusterAuthority.Create("shop", Now);
    private readonly ClusterAuthority _new = ClusterAuthority.Create("shop", Now); // Of the same name, as it is in a cluster.
    private readonly byte[] _clusterKey = RandomNumberGenerator.GetBytes(32);
    private readonly NodeKeys _keys;

    public AuthorityReplacedTests()
    {
        _keys = new NodeKeys(_directory.Path);
        using var certificate = Sign(_old);
        _keys.Install(_old.Certificate.ExportCertificatePem(), certificate.ExportCertificatePem(), _clusterKey, null);
    }

    private AuthorityRecord Begun => new() { Present = _old.Described, Next = _new.Described };

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_node_trusts_both_for_a_while_and_then_the_new_one_alone()
    {
        using var old = Sign(_old);
        using var fresh = Sign(_new);
        Assert.Equal((true, false), (IsGood(old), IsGood(fresh)));

        Assert.True(_keys.InstallAuthorities(Begun));
        Assert.Equal((true, true), (IsGood(old), IsGood(fresh)));
        Assert.False(_keys.InstallAuthorities(new() { Present = _new.Described, Former = _old.Described })); // Another signs, the same two are trusted.

        Assert.True(_keys.InstallAuthorities(new() { Present = _new.Described }));
        Assert.Equal((false, true), (IsGood(old), IsGood(fresh)));
    }

    [Fact]
    public void The_key_tells_which_authority_signs_and_the_certificate_which_one_did()
    {
        _keys.InstallAuthorities(Begun);
        Assert.Equal(_old.Fingerprint, Opened(_old));
        Assert.Equal(_old.Fingerprint, ClusterAuthority.FingerprintOf(_keys.Authority()));

        using var renewed = Sign(_new);
        _keys.InstallCertificate(renewed.ExportCertificatePem());

        Assert.Equal(_new.Fingerprint, Opened(_new));
        Assert.Equal(_new.Fingerprint, ClusterAuthority.FingerprintOf(_keys.Authority()));
        Assert.Throws<CryptographicException>(() => Opened(ClusterAuthority.Create("shop", Now)));
    }

    [Fact]
    public async Task A_client_that_was_made_before_trusts_at_each_handshake_whom_the_node_trusts_then()
    {
        var client = new SslClientAuthenticationOptions { TargetHost = "localhost" };
        AuthorityTrust.Require(client, _keys.Authorities);
        using var old = WithKey(_old);
        using var fresh = WithKey(_new);

        Assert.True(await ConnectsAsync(client, old));
        Assert.False(await ConnectsAsync(client, fresh));
        _keys.InstallAuthorities(Begun);
        Assert.True(await ConnectsAsync(client, old));
        Assert.True(await ConnectsAsync(client, fresh));
        _keys.InstallAuthorities(new() { Present = _new.Described });
        Assert.False(await ConnectsAsync(client, old));
        Assert.True(await ConnectsAsync(client, fresh));

        client.TargetHost = "another.example";
        Assert.False(await ConnectsAsync(client, fresh)); // Who signed it is not all that counts.
    }

    [Fact]
    public async Task A_node_that_extended_the_expired_authority_is_not_asked_whether_it_was_replaced()
    {
        var expired = ClusterAuthority.Create("shop", Now.AddYears(-11));
        _keys.WriteAuthorities(expired.Certificate.ExportCertificatePem());

        Assert.False(await SaysReplacedAsync(expired.Extend(Now)));
        Assert.True(await SaysReplacedAsync(_new));
    }

    /// <summary>Asks a node that answers "replaced" to everything.</summary>
    private async Task<bool> SaysReplacedAsync(ClusterAuthority itsAuthority)
    {
        using var shown = WithKey(itsAuthority);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeAsync();
        var answer = await PeerClient.SaysReplacedAsync(_keys, listener.LocalEndpoint.ToString()!, default);
        await Task.WhenAny(serving);
        return answer;

        async Task ServeAsync()
        {
            using var accepted = await listener.AcceptTcpClientAsync();
            await using var server = new SslStream(accepted.GetStream());
            await server.AuthenticateAsServerAsync(shown);
            _ = await server.ReadAsync(new byte[4096]);
            var body = """{"type":"","title":"","status":403,"detail":"","code":"token.authority-replaced"}""";
            var head = $"HTTP/1.1 403 Forbidden\r\nContent-Length: {body.Length}\r\n\r\n";
            await server.WriteAsync(System.Text.Encoding.UTF8.GetBytes(head + body));
        }
    }

    private static async Task<bool> ConnectsAsync(SslClientAuthenticationOptions client, X509Certificate2 shown)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new TcpClient();
        await socket.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var accepted = await listener.AcceptTcpClientAsync();
        await using var server = new SslStream(accepted.GetStream());
        var serving = server.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = shown, AllowTlsResume = false });
        await using var stream = new SslStream(socket.GetStream());
        try
        {
            await stream.AuthenticateAsClientAsync(client);
            await serving;
            return true;
        }
        catch (AuthenticationException)
        {
            socket.Close();
            await Task.WhenAny(serving);
            return false;
        }
    }

    private string Opened(ClusterAuthority authority) =>
        _keys.OpenAuthority(_clusterKey, NodeKeys.Seal(_clusterKey, authority.ExportKey(), RegistryKeys.AuthorityName)).Fingerprint;

    private bool IsGood(X509Certificate2 certificate) => AuthorityTrust.IsGood(certificate, _keys.Authorities());

    private X509Certificate2 Sign(ClusterAuthority by) => by.Sign(_keys.Request(Node), Node, "127.0.0.1", Now);

    private X509Certificate2 WithKey(ClusterAuthority by)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(_keys.KeyFile));
        using var certificate = Sign(by);
        return certificate.CopyWithPrivateKey(key);
    }
}
