using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.Keys;

namespace Holdfast.Agent.Doors;

/// <summary>The site's certificate, as it is sealed in <c>secrets/console-certificate</c>.</summary>
/// <param name="Pem">The server's certificate, its intermediates and its private key.</param>
internal sealed record ConsoleCertificate(string Pem, int Version = 1)
{
    public static ConsoleCertificate Parse(string json) =>
        JsonSerializer.Deserialize(json, ConsoleCertificateJson.Default.ConsoleCertificate)!;

    public static List<string> NamesOf(X509Certificate2 certificate) =>
        [
            .. certificate
                .Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(names =>
                    names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => $"{address}"))
                )
                .Select(ControlCharacters.EscapeLine),
        ];

    public static bool IsIssuedBy(X509Certificate2 certificate, X509Certificate2 issuer) =>
        certificate.IssuerName.RawData.AsSpan().SequenceEqual(issuer.SubjectName.RawData);

    /// <summary>Clients use their own copy of a root, so the one in the file does not limit the chain.</summary>
    public static X509Certificate2 FirstToExpire(X509Certificate2Collection chain) =>
        chain.Where((one, index) => index == 0 || !IsIssuedBy(one, one)).MinBy(one => one.NotAfter)!;

    public string ToJson() => JsonSerializer.Serialize(this, ConsoleCertificateJson.Default.ConsoleCertificate);

    public ConsoleCertificateInfo Describe()
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(Pem);
        var server = chain[0];
        return new(
            ControlCharacters.EscapeLine(server.Subject),
            ControlCharacters.EscapeLine(server.Issuer),
            NamesOf(server),
            FirstToExpire(chain).NotAfter.ToUniversalTime(),
            ClusterAuthority.FingerprintOf(server)
        );
    }

    public override string ToString() => nameof(ConsoleCertificate);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ConsoleCertificate))]
internal sealed partial class ConsoleCertificateJson : JsonSerializerContext;
