using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Doors;
using Holdfast.Contracts.Keys;

namespace Holdfast.Agent.Tests.Doors;

[Slow]
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ConsoleCertificateTests
{
    private const string Host = "console.example.org";
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly ConsoleAddresses Addresses = new(Host, ["10.0.0.10"], ["a", "10.0.0.11"]);
    private static readonly Issued Root = Issue("root", null, isAuthority: true);
    private static readonly Issued Middle = Issue("middle", Root, isAuthority: true, days: 20);
    private static readonly Issued Server = Issue(Host, Middle);

    [Fact]
    public void A_chain_expires_with_its_first_intermediate_and_warns_of_an_address_that_it_lacks()
    {
        var (certificate, warnings) = Validate(Server.Pem + Middle.Pem + Root.Pem, Server.KeyPem);

        var info = ConsoleCertificate.Parse(certificate.ToJson()).Describe();
        Assert.Equal(($"CN={Host}", "CN=middle", Now.AddDays(20)), (info.Subject, info.Issuer, info.Expires));
        Assert.Equal([Host], info.Names);
        Assert.Contains("10.0.0.10", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Files_from_Windows_that_were_joined_without_a_line_break_lose_no_block()
    {
        var joined = $"{Server.KeyPem}\uFEFF{Server.Pem.TrimEnd()}{Middle.Pem}".ReplaceLineEndings("\r\n");

        Assert.Equal(Now.AddDays(20), Validate(joined, null).Certificate.Describe().Expires);
    }

    [Fact]
    public void The_key_must_be_one_unencrypted_key_of_the_first_certificate()
    {
        var encrypted = Server.Key.ExportEncryptedPkcs8PrivateKeyPem(
            "secret",
            new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1)
        );

        Refused("certificate.bad-key", "does not match", Server.Pem, Root.KeyPem);
        Refused("certificate.bad-key", "missing", Server.Pem, null);
        Refused("certificate.bad-key", "several", Server.Pem + Root.KeyPem, Server.KeyPem);
        Refused("certificate.bad-key", "encrypted", Server.Pem, encrypted);
    }

    [Fact]
    public void A_weak_key_is_refused()
    {
        using var key = RSA.Create(1024);
        var request = new CertificateRequest($"CN={Host}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var weak = request.CreateSelfSigned(Now.AddDays(-1), Now.AddDays(1));

        Refused("certificate.bad-key", "too weak", weak.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    [Fact]
    public void Each_certificate_must_be_followed_by_its_real_issuer()
    {
        var namesake = Issue("middle", Root, isAuthority: true);

        Refused("certificate.bad-chain", "certificate 2", Middle.Pem + Server.Pem, Server.KeyPem);
        Refused("certificate.bad-chain", "CN=root", Server.Pem + Root.Pem + Middle.Pem, Server.KeyPem);
        Refused("certificate.bad-chain", "CN=middle", Server.Pem + namesake.Pem, Server.KeyPem);
    }

    [Theory]
    [InlineData(-2, "is not valid before")]
    [InlineData(21, "'CN=middle' expired")]
    [InlineData(91, $"'CN={Host}' expired")]
    public void Every_certificate_must_be_valid_now(int days, string text) =>
        Refused("certificate.not-current", text, Server.Pem + Middle.Pem, Server.KeyPem, Now.AddDays(days));

    [Fact]
    public void A_client_certificate_is_refused()
    {
        var client = Issue(Host, Middle, purpose: "1.3.6.1.5.5.7.3.2");

        Refused("certificate.not-for-servers", Host, client.Pem, client.KeyPem);
    }

    [Theory]
    [InlineData("*.example.org", null, Host, true)]
    [InlineData("other.example.org", null, Host, false)]
    [InlineData("other.example.org", "other.example.org", Host, true)]
    [InlineData(Host, "not a name", Host, false)]
    [InlineData("10.0.0.10", null, null, true)]
    [InlineData("10.0.0.11", null, null, false)]
    public void It_must_cover_the_given_name_or_else_the_consoles(
        string issuedFor,
        string? name,
        string? url,
        bool fits
    )
    {
        var server = Issue(issuedFor, Root);
        var request = new SetConsoleCertificateRequest(server.Pem, server.KeyPem, name);

        var error = Record.Exception(() =>
            ConsoleCertificateValidator.Validate(request, Addresses with { UrlHost = url }, Now)
        );

        Assert.Equal(fits ? null : "certificate.wrong-name", error is null ? null : ((HoldfastException)error).Code);
    }

    [Fact]
    public void Text_that_is_damaged_or_too_long_is_refused()
    {
        const string NoCertificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

        Refused("certificate.malformed", "truncated", Server.Pem + Middle.Pem[..200], Server.KeyPem);
        Refused("certificate.malformed", "0 certificates", "hello", Server.KeyPem);
        Refused("certificate.malformed", "cannot be decoded", NoCertificate, Server.KeyPem);
        Refused("certificate.malformed", "64 KiB", Server.Pem + new string(' ', 65536), Server.KeyPem);
    }

    private static (ConsoleCertificate Certificate, List<string> Warnings) Validate(
        string chain,
        string? key,
        DateTimeOffset? now = null
    ) => ConsoleCertificateValidator.Validate(new(chain, key), Addresses, now ?? Now);

    private static void Refused(string code, string text, string chain, string? key, DateTimeOffset? now = null)
    {
        var error = Assert.Throws<HoldfastException>(() => Validate(chain, key, now));
        Assert.Equal(code, error.Code);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }

    private static Issued Issue(
        string name,
        Issued? issuer,
        bool isAuthority = false,
        int days = 90,
        string purpose = "1.3.6.1.5.5.7.3.1"
    )
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (!isAuthority)
        {
            var names = new SubjectAlternativeNameBuilder();
            if (IPAddress.TryParse(name, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(name);
            request.CertificateExtensions.Add(names.Build());
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new(purpose)], false));
        }

        var signer = X509SignatureGenerator.CreateForECDsa(issuer?.Key ?? key);
        using var certificate = request.Create(
            issuer?.Name ?? request.SubjectName,
            signer,
            Now.AddDays(-1),
            Now.AddDays(days),
            RandomNumberGenerator.GetBytes(8)
        );
        return new(request.SubjectName, key, certificate.ExportCertificatePem() + "\n");
    }

    private sealed record Issued(X500DistinguishedName Name, ECDsa Key, string Pem)
    {
        public string KeyPem => Key.ExportPkcs8PrivateKeyPem() + "\n";
    }
}
