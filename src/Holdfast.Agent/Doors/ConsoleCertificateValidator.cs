using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Keys;
using Holdfast.Linux.Files;
using static Holdfast.Agent.Doors.ConsoleCertificate;

namespace Holdfast.Agent.Doors;

/// <summary>Refuses a certificate that would lock browsers out of the console. It fetches nothing.</summary>
internal static class ConsoleCertificateValidator
{
    private const int MaxChainLength = 10;
    private const int MinRsaBits = 2048;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string OrderHint = "Put the server's certificate first, and then each issuer in turn.";
    private static readonly string[] Curves = ["1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35"];

    /// <exception cref="HoldfastException">Codes <c>certificate.*</c>.</exception>
    public static (ConsoleCertificate Certificate, List<string> Warnings) Validate(
        SetConsoleCertificateRequest request,
        ConsoleAddresses addresses,
        DateTimeOffset now
    )
    {
        try
        {
            var (chain, key) = Parse(request);
            RequireKey(chain, key);
            RequireOrder(chain);
            RequireDates(chain, now);
            RequireServerUsage(chain[0]);
            var warnings = RequireName(chain[0], request.Name, addresses);
            if (chain is [var only] && !IsIssuedBy(only, only))
                warnings.Add("No intermediate certificate is included, so clients must trust its issuer directly.");

            var pem = string.Concat(chain.Select(one => one.ExportCertificatePem() + "\n")) + key.Text + "\n";
            ConsoleCertificates.ContextOf(pem); // What the nodes will do with it.
            return (new(pem), warnings);
        }
        catch (CryptographicException error)
        {
            throw Malformed($"The certificate cannot be decoded: {error.Message}");
        }
    }

    private static (List<X509Certificate2> Chain, PemBlock Key) Parse(SetConsoleCertificateRequest request)
    {
        if (request.Certificate?.Length > PemFile.MaxLength || request.PrivateKey?.Length > PemFile.MaxLength)
            throw Malformed("The certificate or its key is larger than 64 KiB.");
        var text = $"{request.Certificate}\n{request.PrivateKey}";
        if (PemBlock.HasEncryptedKey(text))
            throw BadKey("The private key is encrypted.", "Decrypt it with 'openssl pkey -in FILE'.");
        var blocks = PemBlock.ParseAll(text) ?? throw Malformed("A PEM block is truncated or damaged.");
        List<X509Certificate2> chain =
        [
            .. blocks
                .Where(block => block.Label == "CERTIFICATE")
                .Select(block => X509Certificate2.CreateFromPem(block.Text))
                .DistinctBy(ClusterAuthority.FingerprintOf),
        ];
        if (chain.Count is 0 or > MaxChainLength)
            throw Malformed($"There are {chain.Count} certificates in PEM format; 1 to {MaxChainLength} are allowed.");
        var keys = blocks.Where(block => block.IsPrivateKey).DistinctBy(block => block.Text).ToList();
        return keys is [var key]
            ? (chain, key)
            : throw BadKey(
                keys.Count == 0 ? "The private key is missing." : "There are several private keys.",
                "Give one key in PEM format, in the certificate's file or in its own."
            );
    }

    private static void RequireKey(List<X509Certificate2> chain, PemBlock key)
    {
        var position = chain.FindIndex(one => Matches(one, key));
        if (position > 0)
            throw BadChain($"The private key belongs to certificate {position + 1}, {Subject(chain[position])}.");
        using var rsa = chain[0].GetRSAPublicKey();
        using var ecdsa = chain[0].GetECDsaPublicKey();
        if (!(rsa?.KeySize >= MinRsaBits || Curves.Contains(ecdsa?.ExportParameters(false).Curve.Oid?.Value)))
            throw BadKey(
                $"The key of {Subject(chain[0])} is too weak or of a type that browsers do not support.",
                $"Use RSA with at least {MinRsaBits} bits, or ECDSA with P-256, P-384 or P-521."
            );
        if (position < 0)
            throw BadKey(
                $"The private key does not match {Subject(chain[0])}.",
                "Use the key with which this certificate was requested."
            );
    }

    private static bool Matches(X509Certificate2 certificate, PemBlock key)
    {
        try
        {
            using var pair = X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key.Text);
            return true;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    private static void RequireOrder(List<X509Certificate2> chain)
    {
        foreach (var (certificate, issuer) in chain.Zip(chain.Skip(1)))
        {
            using var path = new X509Chain();
            path.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            path.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            path.ChainPolicy.DisableCertificateDownloads = true;
            path.ChainPolicy.ExtraStore.Add(issuer);
            path.Build(certificate);
            var isIssuer =
                path.ChainElements.Count > 1
                && path.ChainElements[1].Certificate.RawDataMemory.Span.SequenceEqual(issuer.RawDataMemory.Span)
                && !path.ChainStatus.Any(one =>
                    one.Status is X509ChainStatusFlags.NotSignatureValid or X509ChainStatusFlags.InvalidBasicConstraints
                );
            if (!isIssuer)
                throw BadChain($"{Subject(certificate)} was not issued by the next certificate, {Subject(issuer)}.");
        }
    }

    private static void RequireDates(List<X509Certificate2> chain, DateTimeOffset now)
    {
        foreach (var one in chain.Where(one => now < one.NotBefore || now > one.NotAfter))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "certificate.not-current",
                now > one.NotAfter
                    ? $"{Subject(one)} expired at {Phrases.Instant(one.NotAfter)}."
                    : $"{Subject(one)} is not valid before {Phrases.Instant(one.NotBefore)}.",
                $"Use a current certificate. The cluster's time is {Phrases.Instant(now)}."
            );
    }

    private static void RequireServerUsage(X509Certificate2 server)
    {
        var purposes = server.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault()?.EnhancedKeyUsages;
        var usage = server.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault()?.KeyUsages;
        if (
            purposes?.Cast<Oid>().Any(one => one.Value == ServerAuthentication) == false
            || usage?.HasFlag(X509KeyUsageFlags.DigitalSignature) == false
        )
            throw new HoldfastException(
                ErrorKind.Invalid,
                "certificate.not-for-servers",
                $"{Subject(server)} is not a TLS server certificate.",
                "Request one with the extended key usage serverAuth and the key usage digitalSignature."
            );
    }

    /// <returns>A warning for each address of the console that it does not cover.</returns>
    private static List<string> RequireName(X509Certificate2 server, string? name, ConsoleAddresses addresses)
    {
        var chosen = name is { Length: > 0 } ? name : addresses.UrlHost;
        IReadOnlyList<string> wanted =
            chosen is not null ? [chosen]
            : addresses.Virtual.Count > 0 ? addresses.Virtual
            : addresses.Nodes;
        if (!wanted.Any(host => ConsoleCertificates.Covers(server, host)))
        {
            var names = NamesOf(server);
            throw new HoldfastException(
                ErrorKind.Invalid,
                "certificate.wrong-name",
                $"{Subject(server)} is not valid for {ControlCharacters.EscapeLine(string.Join(" or ", wanted))}. "
                    + (
                        names.Count == 0
                            ? "It has no subject alternative names."
                            : $"It names {string.Join(", ", names)}."
                    ),
                "If users open the console under one of its names, give that host name (--name). Otherwise request another certificate."
            );
        }

        return
        [
            .. from host in addresses.Virtual.Prepend(addresses.UrlHost).OfType<string>().Distinct()
            where !ConsoleCertificates.Covers(server, host)
            select $"It is not valid for the console's address {host}, so browsers warn there.",
        ];
    }

    private static string Subject(X509Certificate2 certificate) =>
        $"'{ControlCharacters.EscapeLine(certificate.Subject)}'";

    private static HoldfastException Malformed(string message) =>
        new(ErrorKind.Invalid, "certificate.malformed", message, "Use the PEM files from your certificate authority.");

    private static HoldfastException BadKey(string message, string hint) =>
        new(ErrorKind.Invalid, "certificate.bad-key", message, hint);

    private static HoldfastException BadChain(string message) =>
        new(ErrorKind.Invalid, "certificate.bad-chain", message, OrderHint);
}
