using System.Globalization;
using System.Security.Cryptography;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>Hashes a password as PostgreSQL stores it (RFC 5802), so that no statement or server log contains it.</summary>
internal static class ScramVerifier
{
    private const int Iterations = 4096;
    private const int MostIterations = 1_000_000;

    /// <param name="password">ASCII only; other text would need SASLprep.</param>
    public static string Of(string password) => Of(password, RandomNumberGenerator.GetBytes(16), Iterations);

    /// <summary>Whether a value of <c>pg_authid.rolpassword</c> was made from this password.</summary>
    public static bool Matches(string verifier, string password)
    {
        Span<byte> salt = stackalloc byte[64];
        return verifier.Split('$', ':') is [_, var count, var encoded, _, _]
            && int.TryParse(count, CultureInfo.InvariantCulture, out var iterations)
            && iterations is > 0 and <= MostIterations
            && Convert.TryFromBase64String(encoded, salt, out var length)
            && verifier == Of(password, salt[..length].ToArray(), iterations);
    }

    private static string Of(string password, byte[] salt, int iterations)
    {
        var salted = Rfc2898DeriveBytes.Pbkdf2(password, salt, iterations, HashAlgorithmName.SHA256, 32);
        var storedKey = Convert.ToBase64String(SHA256.HashData(HMACSHA256.HashData(salted, "Client Key"u8)));
        var serverKey = Convert.ToBase64String(HMACSHA256.HashData(salted, "Server Key"u8));
        return $"SCRAM-SHA-256${iterations}:{Convert.ToBase64String(salt)}${storedKey}:{serverKey}";
    }
}
