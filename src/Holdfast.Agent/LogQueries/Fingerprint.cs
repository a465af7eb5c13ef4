using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Holdfast.Agent.LogQueries;

/// <summary>Recognizes a secret in text without containing it.</summary>
/// <param name="Checksum">A rolling hash (Rabin-Karp), which spares nearly all positions the digest.</param>
internal sealed record Fingerprint(int Length, ushort Checksum, string Digest, string Replacement)
{
    public const uint Multiplier = 0x9E3779B1;

    public static Fingerprint Of(string value, string replacement, byte[] salt) =>
        new(value.Length, ChecksumOf(value.Aggregate(0u, Roll)), DigestOf(value, salt), replacement);

    public static uint Roll(uint hash, char next) => unchecked((hash + next) * Multiplier);

    public static ushort ChecksumOf(uint hash) => (ushort)(hash >> 16);

    public static string DigestOf(ReadOnlySpan<char> value, byte[] salt) =>
        Convert.ToBase64String(HMACSHA256.HashData(salt, MemoryMarshal.AsBytes(value)), 0, 12);
}

/// <summary>The file of <see cref="LogMasks"/>.</summary>
/// <param name="Roles">The fingerprints of each role, newest first.</param>
internal sealed record StoredFingerprints(int Format, byte[] Salt, Dictionary<string, Fingerprint[]> Roles);
