using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Fleet.Trust;

/// <summary>The cluster's secret for the fleet. Without it, the data directory opens no vault and no CA key.</summary>
internal sealed class FleetSecret(string secret)
{
    public const int MinLength = 32;

    /// <summary>Gets a value that identifies the secret without revealing it.</summary>
    public string Fingerprint => Derive("fingerprint");

    public string AuthorityPassword => Derive("authority");

    /// <summary>What is stored of a token's secret or a credential. Both are random, so a fast hash suffices.</summary>
    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public string VaultPassword(string machineId) => Derive($"vault/{machineId}");

    private string Derive(string purpose) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(purpose)));
}
