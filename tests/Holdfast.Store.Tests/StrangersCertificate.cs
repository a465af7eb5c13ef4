using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Store.Tests;

/// <summary>A certificate of an issuer that nobody knows, which says where that is to be had (RFC 5280, 4.2.2.1).</summary>
internal static class StrangersCertificate
{
    public static X509Certificate2 WithIssuerAt(string address)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256), issuer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=stranger", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(ocspUris: null, caIssuersUris: [address]));
        var now = TimeProvider.System.GetUtcNow();
        using var signed = request.Create(new X500DistinguishedName("CN=nobody"), X509SignatureGenerator.CreateForECDsa(issuer), now.AddDays(-1), now.AddDays(1), [1]);
        return signed.CopyWithPrivateKey(key);
    }
}
