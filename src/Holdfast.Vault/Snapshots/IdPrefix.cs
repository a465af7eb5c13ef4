using System.Globalization;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Snapshots;

/// <summary>Compares up to 16 digits of a short ID with many IDs, without formatting them.</summary>
internal readonly struct IdPrefix
{
    private const int MaxDigits = 16;

    private readonly bool _isHex;
    private readonly ulong _value;
    private readonly int _shift;

    public IdPrefix(string name)
    {
        var digits = name.AsSpan(0, Math.Min(name.Length, MaxDigits));
        _isHex = ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out _value);
        _shift = 4 * (MaxDigits - digits.Length);
    }

    public bool MayMatch(BlobId id) => _isHex && id.Prefix >> _shift == _value;
}
