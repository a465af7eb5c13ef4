using System.Globalization;
using System.Text;

namespace Holdfast.Fleet.Protocol;

/// <summary>Removes terminal controls and direction overrides from a machine's text.</summary>
internal static class UntrustedText
{
    public static string Line(string text, int maxLength) =>
        Clean(text.AsSpan(0, Math.Min(text.Length, maxLength)), keepsLines: false).Trim();

    public static string Lines(string text) => Clean(text.ReplaceLineEndings("\n"), keepsLines: true);

    private static string Clean(ReadOnlySpan<char> text, bool keepsLines)
    {
        var clean = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            var isUnsafe =
                Rune.GetUnicodeCategory(rune)
                is UnicodeCategory.Control
                    or UnicodeCategory.Format
                    or UnicodeCategory.LineSeparator
                    or UnicodeCategory.ParagraphSeparator;
            clean.Append(isUnsafe && !(keepsLines && rune.Value is '\n' or '\t') ? "?" : rune.ToString());
        }

        return clean.ToString();
    }
}
