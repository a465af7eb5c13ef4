using System.Globalization;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>The snapshots that a catalog has from the end of the previous range up to a time.</summary>
/// <param name="Until">In milliseconds since 1970, inclusive.</param>
/// <param name="Digest">The XOR of <see cref="DigestOf"/> for each of them.</param>
public sealed record CatalogRange(long Until, long Digest)
{
    private const int IdDigits = 16;

    /// <summary>An ID is a SHA-256 already. The time reveals a row that has another one than its snapshot.</summary>
    public static long DigestOf(ReadOnlySpan<char> id, long milliseconds) =>
        long.TryParse(id[..Math.Min(id.Length, IdDigits)], NumberStyles.AllowHexSpecifier, null, out var prefix)
            ? unchecked(prefix + milliseconds)
            : milliseconds;
}
