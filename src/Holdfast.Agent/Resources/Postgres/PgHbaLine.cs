using System.Net;
using System.Text.RegularExpressions;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>Checks the syntax of a <c>pg_hba.conf</c> line. One invalid line would keep a server from starting.</summary>
internal static partial class PgHbaLine
{
    private static readonly string[] Types = ["local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc"];

    private static readonly string[] Methods =
    [
        "scram-sha-256",
        "md5",
        "password",
        "cert",
        "trust",
        "reject",
        "peer",
        "ident",
        "gss",
        "ldap",
        "radius",
        "pam",
        "oauth",
    ];

    /// <summary>What is wrong, as the end of a sentence about the line; null if nothing is.</summary>
    public static string? WhyInvalid(string line)
    {
        if (line.Any(letter => char.IsControl(letter) && letter != '\t') || line.EndsWith('\\'))
            return "spans several lines; write each rule as one list item.";

        var rule = BeforeComment().Match(line).Value;
        if (rule.Length < line.Length && line[rule.Length] == '"')
            return "has an unclosed quote.";

        string[] fields = [.. Field().Matches(rule).Select(match => match.Value)];
        if (fields.Length == 0)
            return "has no rule.";
        if (!Types.Contains(fields[0]))
            return $"starts with '{fields[0]}'; it must start with one of {string.Join(", ", Types)}.";

        var isLocal = fields[0] == "local";
        var hasMask = !isLocal && fields is [_, _, _, var host, var mask, ..] && IsAddress(host) && IsAddress(mask);
        var methodAt =
            isLocal ? 3
            : hasMask ? 5
            : 4;
        if (fields.Length <= methodAt)
            return $"is incomplete; use '{fields[0]} DATABASE USER {(isLocal ? "" : "ADDRESS ")}METHOD'.";
        if (!isLocal && !hasMask && !IsNetworkOrHost(fields[3]))
            return $"has the address '{fields[3]}'; use a network such as 10.0.0.0/24, a host name or all.";
        if (fields[1..3].Any(field => field.StartsWith('@')))
            return "includes a file with '@'; list the names instead.";

        var method = fields[methodAt];
        if (!Methods.Contains(method))
            return $"has the method '{method}'; use one of {string.Join(", ", Methods)}.";
        if (
            (method == "peer" && !isLocal)
            || (method == "cert" && fields[0] != "hostssl")
            || (method == "gss" && isLocal)
        )
            return $"has the method {method}, which {fields[0]} lines do not support.";
        return
            fields[(methodAt + 1)..].FirstOrDefault(option => option.IndexOf('=', StringComparison.Ordinal) < 1)
                is { } stray
            ? $"has '{stray}' after the method; options have the form NAME=VALUE."
            : null;
    }

    private static bool IsAddress(string text) => IPAddress.TryParse(text, out _);

    private static bool IsNetworkOrHost(string text) =>
        text.Split('/') switch
        {
            [var address, var length] => IPAddress.TryParse(address, out var parsed)
                && byte.TryParse(length, out var bits)
                && bits <= parsed.GetAddressBytes().Length * 8,
            [var name] => !IsAddress(name) && Uri.CheckHostName(name.TrimStart('.')) == UriHostNameType.Dns,
            _ => false,
        };

    [GeneratedRegex("""^([^"#]|"[^"]*")*""")]
    private static partial Regex BeforeComment();

    // A list continues after a comma, even across spaces.
    [GeneratedRegex("""(,\s*|[^\s"]|"[^"]*")+""")]
    private static partial Regex Field();
}
