using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;

namespace Holdfast.Management.Tests.Service;

/// <summary>What a user's authenticator app does.</summary>
internal static class Authenticator
{
    /// <summary>A TOTP code, computed from RFC 6238 and not with the product's library.</summary>
    /// <param name="stepsAhead">1 for the next code, which the service accepts too.</param>
    public static string CodeOf(string key, int stepsAhead = 0)
    {
        const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
        var bits = string.Concat(key.Select(letter => $"{Alphabet.IndexOf(letter, StringComparison.Ordinal):B5}"));
        var seed = bits.Chunk(8).Select(octet => Convert.ToByte(new string(octet), 2)).ToArray();
        var counter = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(
            counter,
            (TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() / 30) + stepsAhead
        );
        var hash = CryptographicOperations.HmacData(HashAlgorithmName.SHA1, seed, counter);
        var number = BinaryPrimitives.ReadInt32BigEndian(hash.AsSpan(hash[^1] & 15)) & int.MaxValue;
        return (number % 1_000_000).ToString("D6", CultureInfo.InvariantCulture);
    }
}
