using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Store;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The mutual TLS of a live migration. Each side accepts only the node certificate of the other.</summary>
internal sealed class MigrationTls(NodeKeys? keys, NodeName peer)
{
    private readonly NodeKeys _keys = keys ?? throw ResourceFailure.Of("start-failed", "the node has no certificate");

    public SslClientAuthenticationOptions ForSource()
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = peer.Value,
            ClientCertificateContext = _keys.CurrentCertificate(),
            AllowTlsResume = false,
        };
        AuthorityTrust.Judge(options, (shown, _) => IsPeer(shown));
        return options;
    }

    public SslServerAuthenticationOptions ForTarget(SslClientHelloInfo hello)
    {
        var options = AuthorityTrust.Serve(_keys.CurrentCertificate(), IsPeer);

        // A released node's qemu sends no server name, and reads nothing after the handshake. With the session tickets
        // of TLS 1.3 unread, its close resets the connection and drops unsent data. SslStream always sends them.
        if (string.IsNullOrEmpty(hello.ServerName))
            options.EnabledSslProtocols = SslProtocols.Tls12;
        return options;
    }

    private bool IsPeer(X509Certificate? shown)
    {
        if (shown is null || !AuthorityTrust.IsGood(shown, _keys.Authorities()))
            return false;
        using var certificate = new X509Certificate2(shown);
        return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == peer.Value
            && !IsRevoked(certificate);
    }

    // The builder is the only parser of revocation lists in .NET.
    private bool IsRevoked(X509Certificate2 certificate) =>
        File.Exists(_keys.RevocationFile)
        && CertificateRevocationListBuilder
            .LoadPem(File.ReadAllText(_keys.RevocationFile), out _)
            .RemoveEntry(certificate.SerialNumberBytes.Span);
}
