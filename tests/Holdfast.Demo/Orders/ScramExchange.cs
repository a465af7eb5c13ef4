using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Demo.Orders;

/// <summary>The client's two messages of SCRAM-SHA-256 (RFC 7677). TLS authenticates the server.</summary>
internal sealed class ScramExchange(string password)
{
    private readonly string _greeting = $"n=,r={RandomNumberGenerator.GetHexString(24)}";

    public byte[] First => Encoding.UTF8.GetBytes($"n,,{_greeting}");

    public byte[] Answer(string challenge)
    {
        var fields = challenge.Split(',').ToDictionary(field => field[0], field => field[2..]);
        var salted = Rfc2898DeriveBytes.Pbkdf2(
            password,
            Convert.FromBase64String(fields['s']),
            int.Parse(fields['i'], CultureInfo.InvariantCulture),
            HashAlgorithmName.SHA256,
            SHA256.HashSizeInBytes
        );
        var key = HMACSHA256.HashData(salted, "Client Key"u8);
        var answer = $"c=biws,r={fields['r']}";
        var transcript = Encoding.UTF8.GetBytes($"{_greeting},{challenge},{answer}");
        var signature = HMACSHA256.HashData(SHA256.HashData(key), transcript);
        byte[] proof = [.. key.Zip(signature, (left, right) => (byte)(left ^ right))];
        return Encoding.UTF8.GetBytes($"{answer},p={Convert.ToBase64String(proof)}");
    }
}
