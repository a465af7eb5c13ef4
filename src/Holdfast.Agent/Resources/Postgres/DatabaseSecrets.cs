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

    /// <summary>The comment on the history's account, which shows that Holdfast created it.</summary>
    public const string HistoryMarker = "Holdfast management history";

    private const int PasswordLength = 40;
    private const int CaYears = 30;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private static readonly TimeSpan ClockSkew = TimeSpan.FromDays(1);

    /// <summary>Gets the authority that is trusted already, and signs once its rotation is finished.</summary>
    public string? NextCaCertificate { get; init; }

    public string? NextCaKey { get; init; }

    /// <summary>Gets the management history's password; null while it is derived from the first authority's key.</summary>
    public string? HistoryPassword { get; init; }

    public static DatabaseSecrets Generate(RoleName role, DateTimeOffset now)
    {
        var (certificate, key) = NewAuthority($"CN=Holdfast database CA, OU={role.Role}", now);
        return new(NewPassword(), NewPassword(), certificate, key);
    }

    /// <summary>The certificates that clients and members should trust.</summary>
    public string TrustedCertificates() =>
        NextCaCertificate is null ? CaCertificate : $"{CaCertificate}\n{NextCaCertificate}";

    public DatabaseSecrets WithNewReplicationPassword() => this with { ReplicationPassword = NewPassword() };

    /// <param name="includesHistory">False while a primary may run a build that does not set that password.</param>
    public DatabaseSecrets WithNewPasswords(bool includesHistory) =>
        WithNewReplicationPassword() with
        {
            AdminPassword = NewPassword(),
            HistoryPassword = includesHistory ? NewPassword() : HistoryPassword,
        };

    /// <summary>Adds the next authority. One that was added earlier stays, because clients may have it already.</summary>
    public DatabaseSecrets WithNextAuthority(RoleName role, DateTimeOffset now)
    {
        if (NextCaCertificate is not null)
            return this;

        // Some clients choose among authorities by name alone.
        var serial = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var (certificate, key) = NewAuthority($"CN=Holdfast database CA {serial}, OU={role.Role}", now);
        return this with { NextCaCertificate = certificate, NextCaKey = key };
    }

    public DatabaseSecrets WithAuthorityReplaced(string historyPassword) =>
        new(AdminPassword, ReplicationPassword, NextCaCertificate!, NextCaKey!) { HistoryPassword = historyPassword };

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

    private static (string Certificate, string Key) NewAuthority(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var authority = request.CreateSelfSigned(now - ClockSkew, now.AddYears(CaYears));
        return (authority.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    // Hexadecimal, so that it needs no quoting in a URL or a password file.
    private static string NewPassword() => RandomNumberGenerator.GetHexString(PasswordLength, lowercase: true);
}
