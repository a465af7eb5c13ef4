using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Remote;

/// <summary>A folder as a user types it: a local path, <c>[user@]host:path</c> or <c>[user@][IPv6]:path</c>.</summary>
public sealed record SyncLocation
{
    private const string DaemonHint =
        "Use ssh, as in 'holdfast sync run -a SOURCE USER@HOST:PATH'. Only rsync can reach an rsync daemon.";

    private SyncLocation(string? user, string? host, string path)
    {
        var trimmed = path.TrimEnd('/');
        NamesContents = path.Split('/')[^1] is "" or "." or ".." || (host is not null && path == "~");
        (User, Host, Path) = (
            user,
            host,
            trimmed.Length > 0 ? trimmed
            : path.Length > 0 ? "/"
            : "."
        );
    }

    public string? User { get; }

    /// <summary>Gets the ssh host, or null for a local folder. It never looks like an option.</summary>
    public string? Host { get; }

    /// <summary>Gets the path without trailing slashes.</summary>
    public string Path { get; }

    /// <summary>Gets whether rsync too takes it for a directory's contents, as with a trailing slash.</summary>
    public bool NamesContents { get; }

    /// <summary>Gets the directory that contains it.</summary>
    public SyncLocation Parent => new(User, Host, Path[..(Path.LastIndexOf('/') + 1)]);

    /// <summary>Gets the last component.</summary>
    public string Name => Path[(Path.LastIndexOf('/') + 1)..];

    /// <summary>Treats the text as remote if a colon precedes its first slash.</summary>
    /// <exception cref="HoldfastException"><c>sync.invalid-location</c>.</exception>
    public static SyncLocation Parse(string text)
    {
        var (colon, slash) = (text.IndexOf(':', StringComparison.Ordinal), text.IndexOf('/', StringComparison.Ordinal));
        if (text.Length == 0)
            throw Invalid(text, "it is empty");
        if (colon < 0 || (slash >= 0 && slash < colon))
            return new(null, null, text);

        var at = text.LastIndexOf('@', colon);
        var (user, rest) = (at < 0 ? null : text[..at], text[(at + 1)..]);
        var isBracketed = rest.StartsWith('[');
        var parts = isBracketed ? rest[1..].Split("]:", 2) : rest.Split(':', 2);
        if (parts is not [var host, var path] || !IsSafe(host, isBracketed ? ".-_:%" : ".-_"))
            throw Invalid(text, "the host name is invalid");
        if (user is not null && !IsSafe(user, ".-_@+"))
            throw Invalid(text, "the user name is invalid");
        if (path.StartsWith(':') || path.StartsWith("//", StringComparison.Ordinal))
            throw Invalid(text, "URLs and rsync modules are not supported", DaemonHint);
        return new(user, host, path);
    }

    public SyncLocation Child(string name) => new(User, Host, $"{Path.TrimEnd('/')}/{name}");

    /// <summary>Whether it names anything on this machine but a directory. A symlink is not followed.</summary>
    public bool IsLocalFile()
    {
        try
        {
            return Host is null && !NamesContents && FileStat.Of(LinuxPath.Of(Path)).Type != NodeType.Directory;
        }
        catch (LinuxError)
        {
            // Opening it as a folder reports the cause.
            return false;
        }
    }

    /// <summary>The text that <see cref="Parse"/> reads.</summary>
    public override string ToString()
    {
        var host = Host?.Contains(':', StringComparison.Ordinal) == true ? $"[{Host}]" : Host;
        return host is null ? Path : $"{User}{(User is null ? "" : "@")}{host}:{Path}";
    }

    // ssh expands both names in ProxyCommand and similar settings, which a shell runs.
    private static bool IsSafe(string name, string punctuation) =>
        name is [not '-', ..]
        && name.All(c => char.IsLetterOrDigit(c) || punctuation.Contains(c, StringComparison.Ordinal));

    private static HoldfastException Invalid(string text, string cause, string? hint = null) =>
        new(
            ErrorKind.Invalid,
            "sync.invalid-location",
            $"'{text}' is not a valid folder: {cause}.",
            hint ?? "Use a local path or [user@]host:path. Start a local path that contains a colon with ./ or /."
        );
}
