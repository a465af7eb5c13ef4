using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Holdfast.Agent.Deployment;

/// <summary>A host to log in to. Its parts cannot be read as an option or as shell code, in a ProxyCommand too.</summary>
public sealed partial class SshTarget
{
    /// <param name="user">Null for ssh's default.</param>
    /// <param name="port">Null for ssh's default.</param>
    public SshTarget(string host, string? user, int? port)
    {
        Host = host is ['[', .. var inner, ']'] ? inner : host;
        (User, Port) = (user, port);
        if (!HostName().IsMatch(Host) && !(Ipv6().IsMatch(Host) && IPAddress.TryParse(Host, out _)))
            throw Invalid("The host is not a host name or an IP address.");
        if (user is not null && !UserName().IsMatch(user))
            throw Invalid("The user name may contain only letters, digits, '_', '.', '@' and '-'.");
        if (port is < 1 or > 65535)
            throw Invalid($"The SSH port {port} is not between 1 and 65535.");
    }

    public string Host { get; }

    public string? User { get; }

    public int? Port { get; }

    internal IEnumerable<string> Arguments =>
        [
            .. User is null ? [] : (string[])["-l", User],
            .. Port is { } port ? (string[])["-p", port.ToString(CultureInfo.InvariantCulture)] : [],
            "--",
            Host,
        ];

    /// <summary>Parses <c>[USER@]HOST</c>.</summary>
    public static SshTarget Parse(string text, int? port) =>
        text.LastIndexOf('@') is >= 0 and var at ? new(text[(at + 1)..], text[..at], port) : new(text, null, port);

    public override string ToString() => User is null ? Host : $"{User}@{Host}";

    // The text is not repeated, because USER:PASSWORD@HOST is a likely mistake.
    private static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "deploy.target-invalid", message, "Give the user, host and port separately.");

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}\z")]
    private static partial Regex HostName();

    [GeneratedRegex(@"^[0-9A-Fa-f:.]+\z")]
    private static partial Regex Ipv6();

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9_.@-]{0,127}\z")]
    private static partial Regex UserName();
}
