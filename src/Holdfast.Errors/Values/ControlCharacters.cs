using System.Globalization;

namespace Holdfast;

/// <summary>Makes control characters visible, so that text cannot move a cursor or forge a line.</summary>
public static class ControlCharacters
{
    /// <summary>Escapes all control characters, including line feed and tab.</summary>
    public static string EscapeLine(string text) =>
        text.Any(char.IsControl) ? string.Concat(text.Select(c => char.IsControl(c) ? Escape(c) : $"{c}")) : text;

    public static string Escape(char control) => string.Create(CultureInfo.InvariantCulture, $"\\x{(int)control:x2}");
}
