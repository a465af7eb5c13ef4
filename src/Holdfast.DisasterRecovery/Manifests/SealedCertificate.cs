using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Trust;
using Holdfast.Store.Registry;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>A manifest's client certificate. The cluster cannot open it, so each manifest copies it from the last.</summary>
/// <param name="PublicPem">The certificate alone, by which its grant and its expiry are checked.</param>
/// <param name="Envelope">The certificate with its private key.</param>
/// <param name="Mac">By the cluster key. Otherwise a vault's client could plant an envelope that is copied for years.</param>
internal sealed record SealedCertificate(string PublicPem, SealedEnvelope Envelope, byte[] Mac)
{
    public const string Name = "manifest-certificate";

    /// <param name="pem">The certificate and its private key.</param>
    public static SealedCertificate Seal(string pem, RecoveryKey key, byte[] clusterKey)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        var result = new SealedCertificate(
            certificate.ExportCertificatePem(),
            key.Seal(Encoding.UTF8.GetBytes(pem), Name),
            []
        );
        return result with { Mac = result.MacFor(key, clusterKey) };
    }

    /// <summary>Whether this cluster sealed it, to this recovery key.</summary>
    public bool IsAuthentic(RecoveryKey key, byte[] clusterKey) =>
        CryptographicOperations.FixedTimeEquals(Mac, MacFor(key, clusterKey));

    private byte[] MacFor(RecoveryKey key, byte[] clusterKey)
    {
        var json = JsonSerializer.Serialize(this with { Mac = [] }, DisasterDocumentJson.Default.SealedCertificate);
        return HMACSHA256.HashData(clusterKey, Encoding.UTF8.GetBytes($"{Name} {key.Fingerprint} {json}"));
    }
}
