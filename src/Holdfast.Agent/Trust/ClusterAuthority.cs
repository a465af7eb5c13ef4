using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Trust;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Trust;

/// <summary>The cluster's own certificate authority: made by <c>cluster create</c>, its key sealed in the store for every member (DESIGN section 15).</summary>
internal sealed class ClusterAuthority(X509Certificate2 certificate, ECDsa key)
{
    private const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuth = "1.3.6.1.5.5.7.3.2";
    private static readonly TimeSpan AuthorityLifetime = TimeSpan.FromDays(3650);

    /// <summary>Gets how long a node's certificate is valid from its signing.</summary>
    public static TimeSpan NodeLifetime { get; } = TimeSpan.FromDays(1825);

    /// <summary>Gets how long a certificate that was signed without quorum is valid.</summary>
    public static TimeSpan ProvisionalLifetime { get; } = TimeSpan.FromDays(7);

    /// <summary>Gets how long before its end a replacement is due. An expired CA is extended by as much.</summary>
    public static TimeSpan ReplacementPeriod { get; } = TimeSpan.FromDays(180);

    /// <summary>Gets the authority's certificate, without its key.</summary>
    public X509Certificate2 Certificate => certificate;

    /// <summary>Gets the SHA-256 fingerprint that join tokens carry.</summary>
    public string Fingerprint => FingerprintOf(certificate);

    /// <summary>Gets what the cluster's record says of it.</summary>
    public Authority Described => new(Fingerprint, certificate.ExportCertificatePem());

    /// <summary>Makes a new authority.</summary>
    public static ClusterAuthority Create(string clusterName, DateTimeOffset now)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=Holdfast cluster {clusterName}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return new(request.CreateSelfSigned(now - TimeSpan.FromHours(1), now + AuthorityLifetime), key);
    }

    /// <summary>Loads an authority from the key that <see cref="ExportKey"/> gave, and the certificate among these that is of that key.</summary>
    /// <exception cref="CryptographicException">None is.</exception>
    public static ClusterAuthority Load(IEnumerable<X509Certificate2> certificates, byte[] pkcs8)
    {
        var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(pkcs8, out _);
        var wanted = key.ExportSubjectPublicKeyInfo();
        return new(certificates.FirstOrDefault(known => known.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(wanted)) ?? throw new CryptographicException("The key in the cluster store matches no certificate authority that this node trusts."), key);
    }

    /// <summary>The SHA-256 fingerprint of a certificate.</summary>
    public static string FingerprintOf(X509Certificate2 certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);

    /// <summary>Whether a certificate names this authority as the one that signed it. It proves nothing: it tells two of one cluster apart, which have the same name.</summary>
    public static bool HasSigned(X509Certificate2 authority, X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } named
        && authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifierBytes is { } own && named.Span.SequenceEqual(own.Span);

    /// <summary>
    /// The same CA with a later end. Name and key stay, so it verifies what the expired one has signed, and what
    /// another voter's extension signs.
    /// </summary>
    public ClusterAuthority Extend(DateTimeOffset now)
    {
        var request = new CertificateRequest(certificate.SubjectName, key, HashAlgorithmName.SHA256);
        foreach (var extension in certificate.Extensions) request.CertificateExtensions.Add(extension);
        return new(request.CreateSelfSigned(certificate.NotBefore.ToUniversalTime(), now + ReplacementPeriod), key);
    }

    /// <summary>
    /// Signs a node's certificate again for a few days. The serial number stays, so that a revocation which this node
    /// has not heard of also applies to the new certificate.
    /// </summary>
    public X509Certificate2 SignProvisional(X509Certificate2 expired, DateTimeOffset now)
    {
        var request = new CertificateRequest(expired.SubjectName, expired.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in expired.Extensions.Where(one => one is not X509AuthorityKeyIdentifierExtension))
            request.CertificateExtensions.Add(extension);
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(certificate, true, false));
        return request.Create(
            certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(key),
            certificate.NotBefore.ToUniversalTime(), now + ProvisionalLifetime, expired.SerialNumberBytes.Span);
    }

    /// <summary>Whether two certificates are for the same key.</summary>
    public static bool HaveSameKey(X509Certificate2 one, X509Certificate2 other) =>
        one.PublicKey.ExportSubjectPublicKeyInfo().SequenceEqual(other.PublicKey.ExportSubjectPublicKeyInfo());

    /// <summary>The private key, PKCS #8: to be sealed, never written plain.</summary>
    public byte[] ExportKey() => key.ExportPkcs8PrivateKey();

    /// <summary>
    /// Signs a node's certificate. It serves as server and client certificate alike: etcd's members dial each other, and
    /// themselves, with the one they serve with.
    /// </summary>
    /// <exception cref="HoldfastException">Code <c>join.request-invalid</c>: the request is not a valid PKCS #10 of a P-256 key.</exception>
    public X509Certificate2 Sign(byte[] certificateRequest, NodeName node, string address, DateTimeOffset now)
    {
        var asked = Read(certificateRequest);

        // Only the key is taken from the request; the name and the uses are ours to say.
        var request = new CertificateRequest(new X500DistinguishedName($"CN={node.Value}"), asked.PublicKey, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(node.Value);
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        if (IPAddress.TryParse(address, out var ip)) names.AddIpAddress(ip);
        else names.AddDnsName(address);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuth), new Oid(ClientAuth)], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(certificate, true, false));
        var generator = X509SignatureGenerator.CreateForECDsa(key);
        // Valid for as long as the authority has been, so that one signed by a clock that is ahead works once that is corrected.
        var since = new DateTimeOffset(certificate.NotBefore.ToUniversalTime());
        return request.Create(certificate.SubjectName, generator, since, (now > since ? now : since) + NodeLifetime, RandomNumberGenerator.GetBytes(16));
    }

    /// <summary>Takes certificates back, beside those that were before. The list outlives the authority: what it refuses shall never be accepted again.</summary>
    /// <param name="before">What is revoked already; null when nothing is.</param>
    /// <param name="more">Serial numbers, in hexadecimal.</param>
    public RevocationRecord Revoke(RevocationRecord? before, IEnumerable<string> more, DateTimeOffset now)
    {
        string[] serials = [.. before?.Serials ?? [], .. more];
        var list = new CertificateRevocationListBuilder();
        foreach (var serial in serials) list.AddEntry(Convert.FromHexString(serial), now);
        using var issuer = certificate.HasPrivateKey ? new X509Certificate2(certificate) : certificate.CopyWithPrivateKey(key);
        // A list cannot end before it begins, and the CA may have expired.
        var until = new[] { certificate.NotAfter.ToUniversalTime(), now + ReplacementPeriod }.Max();
        var signed = list.Build(issuer, serials.Length + 1, until, HashAlgorithmName.SHA256, thisUpdate: now);
        return new(serials, PemEncoding.WriteString("X509 CRL", signed));
    }

    /// <summary>The public key that a certificate request is for, and was signed with.</summary>
    /// <exception cref="HoldfastException">Code <c>join.request-invalid</c>.</exception>
    public static byte[] KeyOf(byte[] certificateRequest) => Read(certificateRequest).PublicKey.ExportSubjectPublicKeyInfo();

    private static CertificateRequest Read(byte[] certificateRequest)
    {
        try
        {
            return CertificateRequest.LoadSigningRequest(certificateRequest, HashAlgorithmName.SHA256);
        }
        catch (CryptographicException exception)
        {
            throw new HoldfastException(ErrorKind.Invalid, "join.request-invalid", "The certificate request of the joining node cannot be read.", "Use the same version of Holdfast on every node.", exception);
        }
    }
}
