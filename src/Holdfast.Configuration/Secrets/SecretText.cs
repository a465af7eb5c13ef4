using System.Text.RegularExpressions;
using Holdfast.Cluster.Fencing;

namespace Holdfast.Configuration.Secrets;

/// <summary>Masks the secrets that can be recognized in text: in URLs, options, assignments and headers (ADR 119).</summary>
public static partial class SecretText
{
    /// <summary>Shown instead of a secret. It is valid in a URL, and unlike any value that users would write.</summary>
    public const string Masked = "***masked***";

    public const string MaskedValueProblem =
        $"contains {Masked}, which stands for a hidden secret. Enter the real value.";

    private const string Keyword =
        "(?:passw|passphrase|secret|token|community|credential|signature|requirepass|(?<![a-z])(?:pass|pwd|sig)(?![a-z])"
        + "|(?:api|access|auth|priv|private)[-_]?key)";

    private const string Value = """(?<value>'[^'\n]*'|"[^"\n]*"|[^\s"']+)""";
    private const RegexOptions IgnoreCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    // Shorter values are too likely to be ordinary words and numbers.
    private const int ShortestRedacted = 4;
    private const int ShortestInsideWord = 8;

    public static string Mask(string text)
    {
        if (text.Contains('@', StringComparison.Ordinal))
            text = UrlCredentials().Replace(text, MaskValue);
        if (text.Contains("heartbeatUrl", StringComparison.Ordinal))
            text = HeartbeatChange().Replace(text, match => MaskPath(match.Value));
        if (text.Contains('=', StringComparison.Ordinal))
            text = Assignment().Replace(text, MaskValue);
        if (text.Contains("--", StringComparison.Ordinal))
            text = Option().Replace(text, MaskValue);
        if (text.AsSpan().ContainsAny('"', '\''))
            text = Quoted().Replace(text, MaskValue);
        return text.Contains(':', StringComparison.Ordinal) ? Header().Replace(text, MaskValue) : text;
    }

    /// <summary>Masks a command line, in which a URL's path is often the credential of a webhook or heartbeat.</summary>
    public static string MaskCommand(string command) => UrlPath().Replace(Mask(command), MaskValue);

    /// <summary>Masks a command, in which a secret can be the argument after an option, and can contain spaces.</summary>
    public static IEnumerable<string> MaskArguments(IReadOnlyList<string> arguments) =>
        arguments.Select(
            (argument, index) =>
                index > 0 && IsSecretArgument(arguments[index - 1], argument) ? Masked
                : argument.Split('=', 2) is [var name, var value] && IsSecret(name, value) ? $"{name}={Masked}"
                : MaskCommand(argument)
        );

    /// <summary>Keeps only the server of a URL whose path is the credential, such as a webhook's.</summary>
    public static string MaskPath(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            ? $"{parsed.Scheme}://{parsed.Authority}/{Masked}"
            : Masked;

    /// <summary>Whether a setting holds a secret, and not just its file or a reference to it.</summary>
    public static bool IsSecret(string name, string value) =>
        SecretName().IsMatch(name) && !NameOfReference().IsMatch(name) && !IsPlaceholder(value);

    /// <summary>Whether a variable may be a secret. Hiding a plain word, number or path would garble error messages.</summary>
    public static bool MayBeSecret(string name, string value) => IsSecret(name, value) || !PlainValue().IsMatch(value);

    /// <summary>Masks a program's output, and replaces the value of each of its variables with <c>${NAME}</c>.</summary>
    public static string Redact(string output, IEnumerable<KeyValuePair<string, string>> variables)
    {
        // By line, because output is cut into lines. A program may also take the password out of a URL.
        var names = (
            from variable in variables
            from line in variable
                .Value.Split('\n', StringSplitOptions.TrimEntries)
                .Concat(UrlCredentials().Matches(variable.Value).Select(match => match.Groups["value"].Value))
            where line.Length >= ShortestRedacted && output.Contains(line, StringComparison.Ordinal)
            select (Line: line, Name: variable.Key)
        )
            .DistinctBy(found => found.Line)
            .ToDictionary();
        if (names.Count == 0)
            return Mask(output);
        var patterns = names
            .Keys.OrderByDescending(line => line.Length)
            .Select(line =>
                line.Length >= ShortestInsideWord ? Regex.Escape(line) : $@"(?<!\w){Regex.Escape(line)}(?!\w)"
            );
        return Mask(Regex.Replace(output, string.Join('|', patterns), match => $"${{{names[match.Value]}}}"));
    }

    private static bool IsSecretArgument(string option, string argument) =>
        option is "-u" or "--user"
            ? argument.Contains(':', StringComparison.Ordinal)
            : option.StartsWith('-') && !argument.StartsWith('-') && IsSecret(option, argument);

    private static bool IsPlaceholder(string value) =>
        Placeholder().IsMatch(value) || FenceSecrets.IsPlaceholder(value);

    private static string MaskValue(Match match)
    {
        var (name, value) = (match.Groups["name"], match.Groups["value"]);
        return NameOfReference().IsMatch(name.Value) || IsPlaceholder(value.Value.Trim('"', '\''))
            ? match.Value
            : match.Value.Remove(value.Index - match.Index, value.Length).Insert(value.Index - match.Index, Masked);
    }

    [GeneratedRegex($@"^[\w.-]*{Keyword}[\w.-]*\z", IgnoreCase)]
    private static partial Regex SecretName();

    [GeneratedRegex(@"(?:file|files|path|script|command|stdin|encryption|days|ttl|tokens)\z|^--no-", IgnoreCase)]
    private static partial Regex NameOfReference();

    [GeneratedRegex(@"^(?:[a-z_]+|[A-Z_]+|[0-9]{1,5}|/[\w./-]*)\z")]
    private static partial Regex PlainValue();

    // Also what help texts show, and each with the punctuation of a sentence that quotes it.
    [GeneratedRegex(
        @"^(?:|\*{3}(?:masked\*{3})?|sealed[:-][0-9a-f]+|\$\{\w+\}|\$[A-Z_]+|-|…|TOKEN|PASSWORD|SECRET)[\\.,;:)\]]*\z"
    )]
    private static partial Regex Placeholder();

    // A number before a slash is a port. A user without a password is a token, except at a vault server. The last
    // form is that of Go's MySQL driver.
    [GeneratedRegex(
        @"://[^/\s:@\[]*:(?:(?<value>[^\s/]+)|(?![0-9]*/)(?<value>[^\s@]+))@|(?<!rest:)https?://(?<value>[^/\s:@]+)@"
            + @"|\w:(?<value>[^\s:]+)@(?:tcp|unix)\("
    )]
    private static partial Regex UrlCredentials();

    [GeneratedRegex("""(?<!rest:|s3:)https?://[^/\s"']+/(?<value>[^\s"']+)""")]
    private static partial Regex UrlPath();

    // A field of JSON, and SQL's PASSWORD clause.
    [GeneratedRegex(
        $$"""(?<name>{{Keyword}}[\w.-]{0,40})\\?": *\\?"(?<value>[^"\n]*[^"\n\\])|(?-i:PASSWORD) +'(?<value>[^'\n]+)'""",
        IgnoreCase
    )]
    private static partial Regex Quoted();

    // As the audit log and approvals describe a change of the setting.
    [GeneratedRegex(@"(?<=heartbeatUrl (?:\S+ → )?)https?://\S*[^\s,:.]")]
    private static partial Regex HeartbeatChange();

    [GeneratedRegex($@"(?<name>{Keyword}[\w.-]{{0,40}})={Value}", IgnoreCase)]
    private static partial Regex Assignment();

    [GeneratedRegex(
        $@"(?<name>--[\w-]{{0,40}}?{Keyword}[\w-]{{0,40}}) +(?!-|(?:requires|needs|must|cannot|is|to|or|and) ){Value}",
        IgnoreCase
    )]
    private static partial Regex Option();

    [GeneratedRegex(
        $@"(?:authorization|x-api-key|-token): *(?:(?:bearer|basic|token) +)?{Value}| (?:-u|--user) +[^\s:]+:{Value}",
        IgnoreCase
    )]
    private static partial Regex Header();
}
