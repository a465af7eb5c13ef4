using System.Security.Cryptography;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Trust;

/// <summary>One block of a PEM text (RFC 7468).</summary>
internal sealed record PemBlock(string Label, string Text)
{
    private const string Begin = "-----BEGIN ";

    public bool IsPrivateKey => Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    /// <summary>Whether a text has a private key that needs a passphrase, in PKCS #8 or OpenSSL's older form.</summary>
    public static bool HasEncryptedKey(string text) =>
        text.Contains($"{Begin}ENCRYPTED ", StringComparison.Ordinal)
        || text.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal);

    /// <summary>Returns all blocks in order; null if one is truncated or damaged, which must not go unnoticed.</summary>
    public static List<PemBlock>? ParseAll(string text)
    {
        text = PemFile.Normalize(text);
        List<PemBlock> blocks = [];
        for (var rest = text.AsSpan(); PemEncoding.TryFind(rest, out var found); rest = rest[found.Location.End..])
            blocks.Add(new(rest[found.Label].ToString(), rest[found.Location].ToString()));
        return blocks.Count == text.AsSpan().Count(Begin) ? blocks : null;
    }

    public override string ToString() => Label;
}
