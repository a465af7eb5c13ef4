using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases;

/// <summary>Formats commands that the user pastes into a shell.</summary>
public static class ShellCommand
{
    public static string Format(params IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>A command that runs as the owner of the restored files.</summary>
    internal static string As(FileOwner owner, params IEnumerable<string> words) =>
        owner.User == FileOwner.Self.User ? Format(words)
        : new AccountNames().User(owner.User) is { Length: > 0 } user ? Format(["runuser", "-u", user, "--", .. words])
        : Format(["setpriv", $"--reuid={owner.User}", $"--regid={owner.Group}", "--clear-groups", .. words]);

    private static string Quote(string word) =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || "/._-=".Contains(c, StringComparison.Ordinal))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
