using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.Replication;

/// <summary>One self-signed certificate for all members of a database that Holdfast does not manage.</summary>
internal static class ServerCertificate
{
    public const string CertificateFile = $"{DatabaseSite.DataMount}/server.crt";
    public const string KeyFile = $"{DatabaseSite.DataMount}/server.key";

    /// <summary>Writes it to each host's disk, and returns it for clients to trust.</summary>
    public static async Task<X509Certificate2> InstallAsync(IReadOnlyList<LabHost> hosts)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=database", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
            names.AddIpAddress(IPAddress.Parse(host.Address));
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        foreach (var host in hosts)
        {
            await DatabaseSite.WriteFileAsync(host, CertificateFile, certificate.ExportCertificatePem());
            await DatabaseSite.WriteFileAsync(host, KeyFile, key.ExportPkcs8PrivateKeyPem());
        }

        return X509CertificateLoader.LoadCertificate(certificate.RawData);
    }
}
