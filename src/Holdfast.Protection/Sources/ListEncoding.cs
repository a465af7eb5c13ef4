using System.Text;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Sources;

/// <summary>Decodes exclude files and file lists, whichever editor saved them.</summary>
internal static class ListEncoding
{
    // The UTF-32 byte order mark begins with that of UTF-16, so it is tried first.
    private static readonly Encoding[] Wide =
    [
        Encoding.UTF32,
        new UTF32Encoding(bigEndian: true, byteOrderMark: true),
        Encoding.Unicode,
        Encoding.BigEndianUnicode,
    ];

    /// <summary>Returns the content as <see cref="ByteText"/> whose lines end in LF or CRLF.</summary>
    public static string Decode(ReadOnlySpan<byte> content)
    {
        var text = (WideEncodingOf(content)?.GetString(content) ?? ByteText.Decode(content)).TrimStart('\uFEFF');
        return text.Contains('\n') ? text : text.Replace('\r', '\n');
    }

    /// <summary>Reads a line that is not valid UTF-8 as Windows-1252. Returns null for a valid line.</summary>
    public static string? AsWindows1252(string line) =>
        ByteText.HasEscapes(line)
            ? CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(ByteText.Encode(line))
            : null;

    private static Encoding? WideEncodingOf(ReadOnlySpan<byte> content)
    {
        foreach (var encoding in Wide)
        {
            if (content.StartsWith(encoding.Preamble))
                return encoding;
        }

        // In UTF-16 without a byte order mark, most high bytes are zero. Other text has no zero bytes at all.
        if (content.Length % 2 != 0 || content.Count((byte)0) * 4 <= content.Length)
            return null;
        return content.IndexOf((byte)0) % 2 == 1 ? Encoding.Unicode : Encoding.BigEndianUnicode;
    }
}
