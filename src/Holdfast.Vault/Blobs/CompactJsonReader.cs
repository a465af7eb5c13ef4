using System.Buffers;
using System.Runtime.CompilerServices;

namespace Holdfast.Vault.Blobs;

/// <summary>Reads JSON whose layout is known: keys in a fixed order, no white space and no escapes.</summary>
/// <remarks>
/// Anything else sets <see cref="HasFailed"/>. The caller then discards what it has read and uses the general parser,
/// which alone decides what is damaged.
/// </remarks>
internal ref struct CompactJsonReader(ReadOnlySpan<byte> json)
{
    // Any number of this length fits into 64 bits.
    private const int MaxDigits = 19;

    private ReadOnlySpan<byte> _rest = json;

    public bool HasFailed { get; private set; }

    /// <summary>Gets whether all of the text was read without a failure. A final line feed is allowed.</summary>
    public readonly bool IsComplete => !HasFailed && _rest is [] or [(byte)'\n'];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(ReadOnlySpan<byte> literal)
    {
        if (!_rest.StartsWith(literal))
            return false;
        _rest = _rest[literal.Length..];
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(ReadOnlySpan<byte> literal) => Require(TrySkip(literal));

    /// <summary>Fails unless the condition holds. Nothing matches after a failure, so every loop ends.</summary>
    public void Require(bool condition)
    {
        if (condition)
            return;
        HasFailed = true;
        _rest = default;
    }

    public ulong ReadUInt64()
    {
        var text = _rest;
        var (value, digits) = (0UL, 0);
        for (; digits < text.Length && char.IsAsciiDigit((char)text[digits]); digits++)
            value = unchecked(value * 10 + (uint)(text[digits] - '0'));
        _rest = text[digits..];
        Require(digits == 1 || (digits is > 1 and <= MaxDigits && text[0] != '0'));
        return value;
    }

    public uint ReadUInt32()
    {
        var value = ReadUInt64();
        Require(value <= uint.MaxValue);
        return unchecked((uint)value);
    }

    /// <summary>Reads up to the next quote. The caller must reject escapes and control characters.</summary>
    public ReadOnlySpan<byte> ReadRawString()
    {
        Skip("\""u8);
        var text = _rest[..Math.Max(0, _rest.IndexOf((byte)'"'))];
        _rest = _rest[text.Length..];
        Skip("\""u8);
        return text;
    }

    public BlobId ReadId()
    {
        var digits = ReadRawString();
        Span<byte> bytes = stackalloc byte[BlobId.Length];
        Require(
            digits.Length == 2 * BlobId.Length
                && Convert.FromHexString(digits, bytes, out _, out _) == OperationStatus.Done
        );
        return new(bytes);
    }
}
