using System.Text;
using System.Text.Unicode;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Carries a file of unknown encoding through a string. Unless it is UTF-8, high bytes become private characters.</summary>
internal static class RawText
{
    private const int Offset = 0xF700;
    private const int FirstHighByte = 0x80;

    public static string Decode(byte[] bytes) =>
        Utf8.IsValid(bytes)
            ? Encoding.UTF8.GetString(bytes)
            : string.Concat(bytes.Select(value => (char)(value < FirstHighByte ? value : Offset + value)));

    public static byte[] Encode(string text)
    {
        List<byte> bytes = new(text.Length);
        Span<byte> encoded = stackalloc byte[4];
        foreach (var rune in text.EnumerateRunes())
        {
            if (rune.Value - Offset is >= FirstHighByte and <= byte.MaxValue and var raw)
                bytes.Add((byte)raw);
            else
                bytes.AddRange(encoded[..rune.EncodeToUtf8(encoded)]);
        }

        return [.. bytes];
    }
}
