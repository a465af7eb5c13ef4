using System.Security.Cryptography;
using System.Text;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Trust;

/// <summary>The master key, from which the passwords of the vaults and of the CA key derive (ADR 125).</summary>
internal sealed class FleetSecret(string secret)
{
    public string AuthorityPassword => Derive("authority");

    /// <summary>Gets the fleet's public ID.</summary>
    public string Id => Derive("id")[..FleetServerLink.IdLength];

    /// <summary>What is stored of a token's secret or a credential. Both are random, so a fast hash suffices.</summary>
    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public string VaultPassword(string machineId) => Derive($"vault/{machineId}");

    public WrappedKey Wrap(string clusterSecret) => WrappedKey.Create(secret, clusterSecret);

    private string Derive(string purpose) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(purpose)));
}
