using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>The passwords and the certificate authority of one replicated database. Certificates and keys are PEM.</summary>
internal sealed record DatabaseSecrets(
    string AdminPassword,
    string ReplicationPassword,
    string CaCertificate,
    string CaKey
)
{
    /// <summary>A superuser of its own, so that adopting a database changes no existing password.</summary>
    public const string AdminUser = DatabaseCredentials.AdminUser;

    /// <summary>The account for streaming, cloning and rewinding.</summary>
    public const string ReplicationUser = "holdfast_replication";

    private const int PasswordLength = 40;
    private const int CaYears = 30;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private static readonly TimeSpan ClockSkew = TimeSpan.FromDays(1);

    public static DatabaseSecrets Generate(RoleName role, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=Holdfast database CA, OU={role.Role}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var authority = request.CreateSelfSigned(now - ClockSkew, now.AddYears(CaYears));
        return new(NewPassword(), NewPassword(), authority.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Issues a member's server certificate for its node name and for other host names or IP addresses.</summary>
    public (string Certificate, string Key) IssueServerCertificate(NodeName node, IEnumerable<string> hosts)
    {
        using var authority = X509Certificate2.CreateFromPem(CaCertificate, CaKey);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts.Prepend(node.Value).Distinct())
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);

            // libpq before version 15 compares an IP address with DNS names only.
            names.AddDnsName(host);
        }

        var request = new CertificateRequest($"CN={node}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false)
        );
        using var certificate = request.Create(
            authority,
            authority.NotBefore,
            authority.NotAfter,
            RandomNumberGenerator.GetBytes(16)
        );
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Keeps the secrets out of logs and exception messages.</summary>
    public override string ToString() => nameof(DatabaseSecrets);

    // Hexadecimal, so that it needs no quoting in a URL or a password file.
    private static string NewPassword() => RandomNumberGenerator.GetHexString(PasswordLength, lowercase: true);
}
