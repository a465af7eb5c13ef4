using System.Globalization;

namespace Holdfast.Agent.LogQueries;

/// <summary>The forms that a value takes when a program logs it as it is, in JSON or in a URL.</summary>
internal static class SecretSpellings
{
    public static IEnumerable<string> Of(string value)
    {
        yield return value;

        var json = value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        yield return json;
        yield return Escape(json, c => !char.IsAscii(c)); // Python
        yield return Escape(json, c => c is '&' or '<' or '>'); // Go

        var url = Uri.EscapeDataString(value);
        yield return url;
        yield return url.Replace("%2F", "/", StringComparison.Ordinal); // In a path
        yield return url.Replace("%20", "+", StringComparison.Ordinal); // In a form
    }

    private static string Escape(string text, Func<char, bool> isEscaped) =>
        string.Concat(
            text.Select(c => isEscaped(c) ? string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}") : $"{c}")
        );
}
