namespace Holdfast.Blocks.ImageFiles;

/// <summary>The spelling of paths inside an image.</summary>
internal static class GuestPathText
{
    /// <summary>Tells whether a name is a drive such as <c>C:</c>.</summary>
    public static bool IsDrive(string name) => name is [var letter, ':'] && char.IsAsciiLetter(letter);

    /// <summary>Splits a path. After a drive that a backslash follows, backslashes are separators.</summary>
    public static string[] Split(string path)
    {
        if (path.TrimStart('/') is [var letter, ':', '\\', ..] && char.IsAsciiLetter(letter))
            path = path.Replace('\\', '/');
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return [.. names.Select((name, index) => index <= 1 && IsDrive(name) ? name.ToUpperInvariant() : name)];
    }

    /// <summary>Tells whether a pattern begins at the root, unlike <c>*.conf</c> or <c>etc/hosts</c>.</summary>
    public static bool IsAbsolute(string pattern) =>
        pattern.StartsWith('/') || (Split(pattern) is [var first, ..] && IsDrive(first));

    public static string Join(IEnumerable<string> names) => string.Concat(names.Select(name => "/" + name));
}
