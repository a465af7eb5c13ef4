using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Holdfast.Vault.Crypto;

/// <summary>Turns the content of a password file into a password, without copies that cannot be zeroed.</summary>
internal static class PasswordFileDecoder
{
    /// <summary>
    /// Decodes as restic does: UTF-16 with a byte order mark becomes UTF-8, other bytes stay as they are, and
    /// surrounding Unicode white space is dropped.
    /// </summary>
    /// <param name="content">The file's bytes.</param>
    /// <param name="scratch">Room for the result, twice as long as the content.</param>
    public static ReadOnlySpan<byte> Decode(ReadOnlySpan<byte> content, Span<byte> scratch)
    {
        return Trim(
            content switch
            {
                [0xFF, 0xFE, .. var units] => FromUtf16(units, bigEndian: false, scratch),
                [0xFE, 0xFF, .. var units] => FromUtf16(units, bigEndian: true, scratch),
                _ => WithoutUtf8Mark(content),
            }
        );
    }

    /// <summary>Drops surrounding Unicode white space.</summary>
    public static ReadOnlySpan<byte> Trim(ReadOnlySpan<byte> text)
    {
        while (Rune.DecodeFromUtf8(text, out var rune, out var size) == OperationStatus.Done && Rune.IsWhiteSpace(rune))
            text = text[size..];
        while (
            Rune.DecodeLastFromUtf8(text, out var rune, out var size) == OperationStatus.Done && Rune.IsWhiteSpace(rune)
        )
            text = text[..^size];
        return text;
    }

    /// <summary>Decodes as the first release did. Existing keys depend on this, so it must never change.</summary>
    public static ReadOnlySpan<byte> DecodeLegacy(ReadOnlySpan<byte> content) =>
        WithoutUtf8Mark(content).Trim(" \t\r\n\v\f"u8);

    private static ReadOnlySpan<byte> WithoutUtf8Mark(ReadOnlySpan<byte> content) =>
        content.StartsWith("\uFEFF"u8) ? content[3..] : content;

    // Not Encoding.Unicode: a file of random bytes can begin with a mark, and restic replaces two trailing surrogates
    // in a row with one U+FFFD where .NET writes two.
    private static ReadOnlySpan<byte> FromUtf16(ReadOnlySpan<byte> units, bool bigEndian, Span<byte> output)
    {
        var length = 0;
        while (units.Length >= 2)
        {
            var first = ReadUnit(units, bigEndian);
            var second = units.Length >= 4 ? ReadUnit(units[2..], bigEndian) : '\0';
            var isPair = char.IsSurrogate(first) && char.IsLowSurrogate(second);
            var isValid = isPair ? Rune.TryCreate(first, second, out var rune) : Rune.TryCreate(first, out rune);
            length += (isValid ? rune : Rune.ReplacementChar).EncodeToUtf8(output[length..]);
            units = units[(isPair ? 4 : 2)..];
        }

        if (!units.IsEmpty)
            length += Rune.ReplacementChar.EncodeToUtf8(output[length..]);
        return output[..length];
    }

    private static char ReadUnit(ReadOnlySpan<byte> units, bool bigEndian) =>
        (char)(
            bigEndian ? BinaryPrimitives.ReadUInt16BigEndian(units) : BinaryPrimitives.ReadUInt16LittleEndian(units)
        );
}
