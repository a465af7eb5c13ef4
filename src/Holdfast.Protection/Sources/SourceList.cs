using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Sources;

/// <summary>Lists of what is to be backed up, in the three forms that restic knows. A name may hold bytes that are no UTF-8.</summary>
public static class SourceList
{
    /// <summary>Patterns of a shell, one a line: white space around it, empty lines and lines that begin with <c>#</c> are left out.</summary>
    /// <param name="content">The list's bytes.</param>
    /// <param name="name">The list's name, for messages.</param>
    /// <param name="onUnmatched">Is told of each pattern that nothing fits.</param>
    /// <exception cref="HoldfastException"><c>source-list.invalid</c>.</exception>
    public static IReadOnlyList<string> Expand(ReadOnlySpan<byte> content, string name, Action<string> onUnmatched)
    {
        List<string> patterns = [.. from line in Lines(content, name) let pattern = line.Trim() where pattern.Length > 0 && pattern[0] != '#' select pattern];
        if (patterns.Find(pattern => !Glob.IsValid(pattern)) is { } wrong) throw Invalid(name, $"'{ByteText.ToPrintable(wrong)}' is not a valid pattern", "Close each [ with ], or use --files-from-verbatim for literal paths.");
        List<string> paths = [];
        foreach (var pattern in patterns)
        {
            var found = Glob.Expand(pattern);
            if (found.Count == 0 && ListEncoding.AsWindows1252(pattern) is { } legacy) found = Glob.Expand(legacy);
            // A plain path stays a source, so that the backup reports it as missing.
            if (found.Count == 0 && Glob.IsLiteral(pattern)) found = [pattern];
            if (found.Count == 0) onUnmatched(pattern);
            paths.AddRange(found);
        }

        return paths;
    }

    /// <summary>Names, one a line, each as it stands there.</summary>
    /// <exception cref="HoldfastException"><c>source-list.invalid</c>.</exception>
    public static IReadOnlyList<string> Verbatim(ReadOnlySpan<byte> content, string name) => [.. Lines(content, name).Where(line => line.Length > 0).Select(AsOnDisk)];

    /// <summary>Names that each end in a zero byte, as <c>find -print0</c> writes them.</summary>
    /// <exception cref="HoldfastException"><c>source-list.invalid</c>: an empty name, or one that does not end, which may be half of a longer one.</exception>
    public static IReadOnlyList<string> Raw(ReadOnlySpan<byte> content, string name)
    {
        List<string> paths = [];
        while (!content.IsEmpty)
        {
            var length = content.IndexOf((byte)0);
            if (length < 0) throw Invalid(name, "its last name does not end in a zero byte", "End each name with one zero byte, as find -print0 does.");
            // Empty, it would stand for the current directory.
            if (length == 0) throw Invalid(name, $"name {paths.Count + 1} is empty", "End each name with one zero byte, as find -print0 does.");
            paths.Add(ByteText.Decode(content[..length]));
            content = content[(length + 1)..];
        }

        return paths;
    }

    private static string[] Lines(ReadOnlySpan<byte> content, string name)
    {
        var lines = ListEncoding.Decode(content).Split('\n');
        for (var at = 0; at < lines.Length; at++)
        {
            // Linux would end the name there, and another file would be backed up.
            if (lines[at].Contains('\0')) throw Invalid(name, $"line {at + 1} contains a zero byte", "Use --files-from-raw for zero-terminated names, or save the list as UTF-8.");
            if (lines[at].EndsWith('\r')) lines[at] = lines[at][..^1];
        }

        return lines;
    }

    private static string AsOnDisk(string path) =>
        ListEncoding.AsWindows1252(path) is { } legacy && !Glob.Exists(path) && Glob.Exists(legacy) ? legacy : path;

    private static HoldfastException Invalid(string name, string what, string hint) => new(ErrorKind.Invalid, "source-list.invalid", $"File list '{name}': {what}.", hint);
}
