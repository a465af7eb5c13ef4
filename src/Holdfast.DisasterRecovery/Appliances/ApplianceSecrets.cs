using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Vault.Serving;

namespace Holdfast.DisasterRecovery.Appliances;

/// <summary>Creates the certificate and the logins of an appliance. Whatever exists and works is kept.</summary>
internal static class ApplianceSecrets
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // Nothing renews it, and an expired certificate would stop every backup.
    private const int CertificateYears = 20;
    private const int SecretLength = 40;

    public static string Generate() => RandomNumberGenerator.GetHexString(SecretLength, lowercase: true);

    public static void CreateDirectory(string path)
    {
        Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
        DurableFolder.Sync(Path.GetDirectoryName(path)!);
    }

    public static void Write(string file, string text) =>
        DurableFile.Write(file, Encoding.UTF8.GetBytes(text), OwnerOnly);

    /// <summary>The certificate is self-signed and no authority, so a node that trusts it trusts one address.</summary>
    public static void EnsureCertificate(Appliance appliance, DateTimeOffset now)
    {
        if (File.Exists(appliance.CertificateFile) && File.Exists(appliance.KeyFile))
        {
            using var present = X509Certificate2.CreateFromPem(File.ReadAllText(appliance.CertificateFile));
            if (present.MatchesHostname(appliance.Address))
                return;
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = $"CN=Holdfast appliance {RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(appliance.Address));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new("1.3.6.1.5.5.7.3.1")], false));
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(CertificateYears));
        File.Delete(appliance.CertificateFile); // An interruption must not leave it beside another key.
        Write(appliance.KeyFile, key.ExportPkcs8PrivateKeyPem() + "\n");
        Write(appliance.CertificateFile, certificate.ExportCertificatePem() + "\n");
    }

    /// <summary>Makes the cluster's line in the users file match its login file, which is generated if missing.</summary>
    public static void EnsureLogin(Appliance appliance, string cluster)
    {
        var file = appliance.LoginFileOf(cluster);
        if (!File.Exists(file))
            Write(file, Generate() + "\n");
        var password = File.ReadAllText(file).TrimEnd('\n');
        var lines = File.Exists(appliance.UsersFile) ? File.ReadAllLines(appliance.UsersFile) : [];
        if (VaultUsers.Parse(string.Join('\n', lines)).Check(cluster, password) is not null)
            return;
        var others = lines.Where(line => !line.TrimStart().StartsWith($"{cluster}:", StringComparison.Ordinal));
        Write(appliance.UsersFile, string.Join('\n', [.. others, VaultUsers.Line(cluster, password), ""]));
    }
}
