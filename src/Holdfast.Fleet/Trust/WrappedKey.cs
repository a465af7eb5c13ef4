using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Fleet.Trust;

/// <summary>The master key, encrypted with a sealed secret of the cluster.</summary>
internal sealed record WrappedKey(byte[] Nonce, byte[] Ciphertext, byte[] Tag)
{
    public const int MinSecretLength = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    public static WrappedKey Create(string key, string clusterSecret)
    {
        var plain = Encoding.UTF8.GetBytes(key);
        var wrapped = new WrappedKey(
            RandomNumberGenerator.GetBytes(NonceBytes),
            new byte[plain.Length],
            new byte[TagBytes]
        );
        using var cipher = CipherOf(clusterSecret);
        cipher.Encrypt(wrapped.Nonce, plain, wrapped.Ciphertext, wrapped.Tag);
        return wrapped;
    }

    /// <returns>Null if it was wrapped with another secret, or is damaged.</returns>
    public FleetSecret? TryUnwrap(string clusterSecret)
    {
        var plain = new byte[Ciphertext.Length];
        using var cipher = CipherOf(clusterSecret);
        try
        {
            cipher.Decrypt(Nonce, Ciphertext, Tag, plain);
            return new(Encoding.UTF8.GetString(plain));
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    // The secret is random, so a costly key derivation would add nothing.
    private static AesGcm CipherOf(string secret) => new(SHA256.HashData(Encoding.UTF8.GetBytes(secret)), TagBytes);
}
