using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Store;

/// <summary>
/// Whose certificates are good: those that an authority signed which is trusted at that moment. The authorities are asked for at each handshake, because a cluster replaces its own while everything
/// that connects to it lives on.
/// </summary>
public static class AuthorityTrust
{
    /// <summary>Has a client accept only servers with such a certificate.</summary>
    public static void Require(SslClientAuthenticationOptions options, Func<X509Certificate2Collection> authorities) =>
        Judge(options, (shown, errors) => (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None && IsGood(shown, authorities()));

    /// <summary>Has a client accept a server by what is said of its certificate, and by nothing else.</summary>
    public static void Judge(SslClientAuthenticationOptions options, Func<X509Certificate, SslPolicyErrors, bool> accepts)
    {
        options.CertificateChainPolicy = Policy([]); // Nobody is trusted before the callback has its say: else the machine's own list would be gone through first, which takes long on a machine that has just booted.
        options.RemoteCertificateValidationCallback = (_, shown, _, errors) => shown is not null && accepts(shown, errors);
    }

    /// <summary>The options of a server that asks for a certificate, and accepts a client by what is said of that, or of its having none, and by nothing else.</summary>
    public static SslServerAuthenticationOptions Serve(SslStreamCertificateContext own, Func<X509Certificate?, bool> accepts) => new()
    {
        ServerCertificateContext = own,
        ClientCertificateRequired = true,
        CertificateChainPolicy = Policy([]),
        RemoteCertificateValidationCallback = (_, shown, _, _) => accepts(shown),
    };

    /// <summary>Whether one of these authorities signed a certificate, and it is valid now.</summary>
    public static bool IsGood(X509Certificate shown, X509Certificate2Collection authorities)
    {
        using var certificate = new X509Certificate2(shown);
        using var chain = new X509Chain { ChainPolicy = Policy(authorities) };
        return chain.Build(certificate);
    }

    private static X509ChainPolicy Policy(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck, // A node is revoked by its record: its fingerprint is no longer the one named there.
            DisableCertificateDownloads = true, // A certificate may say where its issuer is to be had (RFC 5280, 4.2.2.1): any stranger could have a node ask any address, and wait for it.
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }
}
