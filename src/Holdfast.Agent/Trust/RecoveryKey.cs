using System.Security.Cryptography;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Trust;

/// <summary>A P-256 key to which backups seal the cluster's secrets (ADR 123). A cluster has only its public half.</summary>
public sealed class RecoveryKey
{
    private const int FingerprintBytes = 16;

    private readonly byte[] _publicKey;
    private readonly string? _privateKey;

    private RecoveryKey(ECDiffieHellman key, bool isPrivate)
    {
        // Through its parameters, so that a key has one fingerprint however its point was encoded.
        using var canonical = ECDiffieHellman.Create(key.ExportParameters(includePrivateParameters: false));
        _publicKey = canonical.ExportSubjectPublicKeyInfo();
        _privateKey = isPrivate ? key.ExportPkcs8PrivateKeyPem() + "\n" : null;
        Fingerprint = Convert.ToHexStringLower(SHA256.HashData(_publicKey), 0, FingerprintBytes);
    }

    public string Fingerprint { get; }

    public string PublicKeyPem => PemEncoding.WriteString("PUBLIC KEY", _publicKey) + "\n";

    public static RecoveryKey Generate()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return new(key, isPrivate: true);
    }

    /// <param name="origin">Names the text in an error, which never quotes it.</param>
    /// <exception cref="HoldfastException">Code <c>recovery-key.invalid</c>.</exception>
    public static RecoveryKey ParsePublic(string? pem, string origin) =>
        PemBlock.ParseAll(pem ?? "") is [{ Label: "PUBLIC KEY" } block]
            ? Import(block, origin)
            : throw Invalid(
                $"{origin} must be one public key in PEM format, and never the private key.",
                "Print it with 'openssl pkey -in FILE -pubout'."
            );

    /// <summary>Reads one or more private keys.</summary>
    /// <inheritdoc cref="ParsePublic"/>
    public static IReadOnlyList<RecoveryKey> ParsePrivate(string pem, string origin)
    {
        const string Hint = "Use the file from 'holdfast recover key create' or from the console.";
        if (PemBlock.HasEncryptedKey(pem))
            throw Invalid($"{origin} is encrypted with a passphrase.", "Name it as <(openssl pkey -in FILE) in bash.");
        var blocks = PemBlock.ParseAll(pem) ?? throw Invalid($"{origin} is truncated or damaged.", Hint);
        List<RecoveryKey> keys = [.. blocks.Where(block => block.IsPrivateKey).Select(block => Import(block, origin))];
        return keys.Count > 0 ? keys : throw Invalid($"{origin} contains no private key.", Hint);
    }

    public string ExportPrivateKey() => _privateKey ?? throw new InvalidOperationException("This is a public key.");

    /// <param name="name">What it is. It can be opened only under this name.</param>
    public SealedEnvelope Seal(byte[] plain, string name) => SealedToNode.Seal(_publicKey, plain, Scoped(name));

    /// <exception cref="CryptographicException">It was sealed to another key or name, or was changed.</exception>
    public byte[] Open(SealedEnvelope envelope, string name) =>
        SealedToNode.Open(ExportPrivateKey(), envelope, Scoped(name));

    public override string ToString() => Fingerprint;

    private static string Scoped(string name) => $"recovery-key/{name}";

    private static RecoveryKey Import(PemBlock block, string origin)
    {
        try
        {
            using var key = ECDiffieHellman.Create();
            key.ImportFromPem(block.Text);
            if (key.ExportParameters(false).Curve.Oid?.Value == ECCurve.NamedCurves.nistP256.Oid.Value)
                return new(key, block.IsPrivateKey);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            // Another algorithm and a damaged key have the same remedy.
        }

        throw Invalid($"{origin} is not a valid P-256 key.", "Create one with 'holdfast recover key create'.");
    }

    private static HoldfastException Invalid(string message, string hint) =>
        new(ErrorKind.Invalid, "recovery-key.invalid", message, hint);
}
