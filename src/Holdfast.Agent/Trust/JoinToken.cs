using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Trust;

/// <summary>What a new node needs to trust the cluster and to be trusted by it: one text, usable once.</summary>
/// <param name="Id">Names the token's record in the store.</param>
/// <param name="Secret">Proves it; the store keeps only its hash.</param>
/// <param name="AuthorityFingerprint">SHA-256 of the cluster's authority, so that the new node cannot be lured elsewhere.</param>
/// <param name="Address">Where to ask, as URLs have it: <c>host:port</c>, <c>[fd00::5]:7443</c>.</param>
internal sealed record JoinToken(string Id, byte[] Secret, string AuthorityFingerprint, string Address)
{
    /// <summary>The stable code of a token that names an authority which was replaced.</summary>
    public const string AuthorityReplacedCode = "token.authority-replaced";

    private const string Prefix = "hf1";
    private const int IdBytes = 6;
    private const int SecretBytes = 24;

    /// <summary>Makes a token that is taken to a node's API.</summary>
    public static JoinToken Create(string authorityFingerprint, string address, int port) =>
        From(RandomNumberGenerator.GetBytes(IdBytes + SecretBytes), authorityFingerprint, address, port);

    /// <summary>Makes a token from at least 30 unpredictable bytes.</summary>
    public static JoinToken From(byte[] entropy, string authorityFingerprint, string address, int port) =>
        new(Convert.ToHexStringLower(entropy, 0, IdBytes), entropy[IdBytes..(IdBytes + SecretBytes)], authorityFingerprint, DoorAddress.At(address, port));

    /// <summary>The record that the store keeps of it.</summary>
    public TokenRecord ToRecord(DateTimeOffset expires) =>
        new(SHA256.HashData(Secret), expires, Authority: AuthorityFingerprint);

    /// <summary>The refusal of a token that names an authority which was replaced.</summary>
    public static HoldfastException AuthorityReplaced() =>
        new(ErrorKind.Forbidden, AuthorityReplacedCode, "The cluster's certificate authority was replaced after this join token was created.", "Create a new one with 'holdfast cluster token'.");

    /// <summary>Reads a token's text.</summary>
    /// <exception cref="HoldfastException">Code <c>token.malformed</c>.</exception>
    public static JoinToken Parse(string text)
    {
        var parts = text.Trim().Split('.');
        try
        {
            if (parts.Length == 5 && parts[0] == Prefix && Convert.FromHexString(parts[1]).Length == IdBytes && Convert.FromHexString(parts[2]) is { Length: SecretBytes } secret
                && Convert.FromHexString(parts[3]).Length == SHA256.HashSizeInBytes && Encoding.UTF8.GetString(Convert.FromHexString(parts[4])) is var address && IsAddress(address))
                return new(parts[1], secret, parts[3], address);
        }
        catch (FormatException)
        {
        }

        throw new HoldfastException(ErrorKind.Invalid, "token.malformed", "The join token is truncated or malformed.", "Copy the complete token from 'holdfast cluster token'.");
    }

    private static bool IsAddress(string text) =>
        text.LastIndexOf(':') is > 0 and var colon && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0;

    /// <inheritdoc/>
    public override string ToString() => string.Join('.', Prefix, Id, Convert.ToHexStringLower(Secret), AuthorityFingerprint, Convert.ToHexStringLower(Encoding.UTF8.GetBytes(Address)));
}
