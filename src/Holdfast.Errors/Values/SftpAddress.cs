using System.Globalization;

namespace Holdfast;

/// <summary>An <c>sftp:</c> vault location, in either of restic's spellings.</summary>
/// <param name="Path">Absolute, or relative to the login directory. It has no empty segments.</param>
public sealed record SftpAddress(string? User, string Host, int? Port, string Path)
{
    public const string Scheme = "sftp:";

    /// <exception cref="FormatException">The message continues "The location …" and repeats none of it.</exception>
    public static SftpAddress Parse(string location)
    {
        var text = location[Scheme.Length..];
        var address = text.StartsWith("//", StringComparison.Ordinal) ? ParseUrl(text[2..]) : ParseScp(text);

        // ssh reads a leading dash as an option, and passes both names to the shell of a ProxyCommand.
        if (!IsName(address.Host, "._-+:%"))
            throw new FormatException("has an invalid host name.");
        if (address.User is { } user && !IsName(user, @"._-+@\"))
            throw new FormatException("has an invalid user name. Set an unusual one in the ssh configuration.");
        if (address.Path.Any(char.IsControl))
            throw new FormatException("has a control character in its path.");
        if (address.Path.StartsWith('~'))
            throw new FormatException("has a path that starts with ~. A relative path starts in the home directory.");
        return address with { Path = Normalize(address.Path) };
    }

    // user@host:port/relative or user@host:port//absolute
    private static SftpAddress ParseUrl(string text)
    {
        if (text.Split('/', 2) is not [var authority, var path])
            throw new FormatException("has no path. Write sftp://user@host:port//path.");
        if (text.AsSpan().ContainsAny('?', '#'))
            throw new FormatException("contains ? or #. Write them as %3F and %23.");
        var (user, server) = SplitUser(authority);
        if (user is not null && user.Contains(':'))
            throw new FormatException("must not contain a password. Use an SSH key.");

        var colon = SeparatorOf(server);
        return new(
            user is null ? null : Uri.UnescapeDataString(user),
            Uri.UnescapeDataString(Unbracket(colon < 0 ? server : server[..colon])),
            colon < 0 ? null : ParsePort(server[(colon + 1)..]),
            Uri.UnescapeDataString(path)
        );
    }

    // user@host:path
    private static SftpAddress ParseScp(string text)
    {
        var colon = SeparatorOf(text);
        if (colon < 0)
            throw new FormatException("has no colon after the host. Write sftp:user@host:/path.");
        var (user, host) = SplitUser(text[..colon]);
        return new(user, Unbracket(host), null, text[(colon + 1)..]);
    }

    private static int ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port
            : throw new FormatException("has an invalid port. Write sftp://user@host:port//path.");

    // The user name may contain @, as in user@domain@host.
    private static (string? User, string Server) SplitUser(string text) =>
        text.LastIndexOf('@') is >= 0 and var at ? (text[..at], text[(at + 1)..]) : (null, text);

    /// <summary>Finds the first colon outside the brackets of an IPv6 address.</summary>
    private static int SeparatorOf(string text)
    {
        var first = text.AsSpan().IndexOfAny(':', '[');
        if (first < 0 || text[first] == ':')
            return first;
        return text.IndexOf(']', first) is >= 0 and var end ? text.IndexOf(':', end) : -1;
    }

    private static string Unbracket(string host) => host is ['[', .. var address, ']'] ? address : host;

    private static bool IsName(string name, string punctuation) =>
        name is [not '-', ..] && name.All(letter => char.IsLetterOrDigit(letter) || punctuation.Contains(letter));

    // restic resolves ".." without asking the server, and both must arrive at the same directory.
    private static string Normalize(string path)
    {
        var isAbsolute = path.StartsWith('/');
        List<string> segments = [];
        foreach (var segment in path.Split('/').Where(segment => segment is not ("" or ".")))
        {
            if (segment == ".." && segments is [.., not ".."])
                segments.RemoveAt(segments.Count - 1);
            else if (segment != ".." || !isAbsolute)
                segments.Add(segment);
        }

        var joined = string.Join('/', segments);
        if (isAbsolute)
            return "/" + joined;
        return joined.Length == 0 ? "." : joined;
    }
}
