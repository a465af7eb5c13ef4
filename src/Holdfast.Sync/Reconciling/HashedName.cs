using System.Text.RegularExpressions;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Reconciling;

/// <summary>File names with a bundler's content hash, as in <c>app.3f2a9c1b.js</c> or <c>app-Bx_k3a9Z.js</c>.</summary>
internal static partial class HashedName
{
    /// <summary>Returns what all builds of the file have in common, or null if its name has no hash.</summary>
    public static string? WithoutHash(SyncPath path)
    {
        var name = Path.GetFileName(path.ToText());
        var stem = Candidate().Replace(name, match => IsHash(match.Value) ? "\0" : match.Value);
        return stem == name ? null : $"{path.Parent.ToText()}/{stem}";
    }

    // Dates, serial numbers and words name different files, not builds of one.
    private static bool IsHash(string text) =>
        text.Any(char.IsAsciiLetter) && text.Skip(1).Any(c => char.IsAsciiDigit(c) || char.IsAsciiLetterUpper(c));

    [GeneratedRegex(@"((?<=^|[._-])[0-9a-f]{6,64}|(?<=[.-])[0-9A-Za-z_-]{8})(?=\.)", RegexOptions.ExplicitCapture)]
    private static partial Regex Candidate();
}
