using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Mutual TLS 1.3 between the workers of one sync or shared volume. A peer is trusted by the fingerprint that its agent
/// has published in the cluster store, so issuers, names and dates play no part.
/// </summary>
internal sealed class PinnedTls : IDisposable
{
    private const string Name = "holdfast-sync";

    private readonly X509Certificate2 _certificate;
    private readonly SslStreamCertificateContext _context;

    /// <summary>Creates a key that exists only in this process.</summary>
    public PinnedTls()
        : this(CreateCertificate()) { }

    /// <param name="certificate">A certificate with its key, which is disposed with this.</param>
    public PinnedTls(X509Certificate2 certificate)
    {
        _certificate = certificate;
        _context = SslStreamCertificateContext.Create(_certificate, additionalCertificates: null, offline: true);
        Fingerprint = FingerprintOf(_certificate);
    }

    public string Fingerprint { get; }

    /// <summary>Authenticates as the client. The result owns the transport.</summary>
    /// <exception cref="AuthenticationException">The server has another fingerprint.</exception>
    public Task<SslStream> ConnectAsync(Stream transport, string server, CancellationToken cancellationToken) =>
        ConnectAsync(transport, [server], cancellationToken);

    /// <summary>The same for a server that may have any of these fingerprints.</summary>
    public Task<SslStream> ConnectAsync(
        Stream transport,
        IReadOnlyList<string> server,
        CancellationToken cancellationToken
    ) => HandshakeAsync(transport, tls => tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = Name,
                    EnabledSslProtocols = SslProtocols.Tls13,
                    AllowTlsResume = false,
                    ClientCertificateContext = _context,
                    CertificateChainPolicy = OfflinePolicy(),
                    RemoteCertificateValidationCallback = (_, peer, _, _) =>
                        peer is not null && server.Contains(FingerprintOf(peer), StringComparer.OrdinalIgnoreCase),
                },
                cancellationToken
            ));

    /// <summary>
    /// Authenticates as the server, and makes the client prove that it has its certificate's key. The caller must check
    /// that certificate's fingerprint before it uses the result, which owns the transport.
    /// </summary>
    public Task<SslStream> AcceptAsync(Stream transport, CancellationToken cancellationToken) =>
        HandshakeAsync(transport, tls => tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    EnabledSslProtocols = SslProtocols.Tls13,
                    AllowTlsResume = false,
                    ServerCertificateContext = _context,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = OfflinePolicy(),
                    RemoteCertificateValidationCallback = (_, peer, _, _) => peer is not null,
                },
                cancellationToken
            ));

    public static string FingerprintOf(X509Certificate certificate) =>
        Convert.ToHexStringLower(certificate.GetCertHash(HashAlgorithmName.SHA256));

    public void Dispose() => _certificate.Dispose();

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest($"CN={Name}", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.MaxValue
        );
    }

    // URLs in a stranger's certificate are never fetched, and the system's CAs are not loaded.
    private static X509ChainPolicy OfflinePolicy() =>
        new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
        };

    private static async Task<SslStream> HandshakeAsync(Stream transport, Func<SslStream, Task> authenticate)
    {
        var tls = new SslStream(transport);
        try
        {
            await authenticate(tls);
            return tls;
        }
        catch (Exception error)
        {
            await tls.DisposeAsync();
            if (error is IndexOutOfRangeException) // SslStream's answer to an empty ClientHello.
                throw new AuthenticationException("The peer's TLS hello is malformed.", error);
            throw;
        }
    }
}
