using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Demo.Orders;

/// <param name="Password">The SCRAM password; null for trust authentication.</param>
/// <param name="Authority">
/// The CA that the server is verified against, as with <c>verify-full</c>; null for no TLS.
/// </param>
internal sealed record PostgresLogin(
    string User,
    string Database,
    string? Password = null,
    X509Certificate2? Authority = null
)
{
    public SslClientAuthenticationOptions TlsOptions(IPAddress server) =>
        new()
        {
            TargetHost = server.ToString(),
            AllowTlsResume = false,
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { Authority! },
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            },
        };
}
