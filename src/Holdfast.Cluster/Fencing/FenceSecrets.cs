using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Holdfast.Cluster.Fencing;

/// <summary>Finds and replaces the secrets among a fence agent's <c>NAME=VALUE</c> options.</summary>
public static partial class FenceSecrets
{
    /// <summary>Shown instead of a secret that is not sealed.</summary>
    public const string Masked = "***";

    /// <summary>Lists the secret options in a text, including those whose value is a placeholder.</summary>
    public static IEnumerable<(string Name, string Value)> Find(string? text) =>
        Option().Matches(text ?? "").Where(IsSecret).Select(match => (match.Groups[1].Value, match.Groups[2].Value));

    /// <summary>Replaces the value of each secret option, given its name and value.</summary>
    public static string Replace(string text, Func<string, string, string> replacement) =>
        Option()
            .Replace(text, match =>
                IsSecret(match)
                    ? $"{match.Groups[1].Value}={replacement(match.Groups[1].Value, match.Groups[2].Value)}"
                    : match.Value
            );

    /// <summary>Hides the secrets in a setting, valid or not.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Mask(string? text) =>
        text is null ? null : Replace(text, (_, value) => IsSealed(value) ? value : Masked);

    /// <summary>Hides the secrets in an event or audit entry in which an older build quoted a setting.</summary>
    public static string MaskQuoted(string text) =>
        text.Contains("fence_", StringComparison.Ordinal) ? Mask(text) : text;

    /// <summary>Whether a value refers to a secret that is encrypted in the cluster store.</summary>
    public static bool IsSealed(string value) => SealedMarker().IsMatch(value);

    /// <summary>Whether a value stands for a secret that was set before.</summary>
    public static bool IsPlaceholder(string value) => value == Masked || IsSealed(value);

    private static bool IsSecret(Match option)
    {
        var (name, value) = (option.Groups[1].Value, option.Groups[2].Value);
        return (SecretName().IsMatch(name) && !FileName().IsMatch(name))
            || UrlWithPassword().IsMatch(value)
            || IsPlaceholder(value);
    }

    // A placeholder ends before the punctuation of a sentence that quotes it; any other value ends at a space.
    [GeneratedRegex("""(?<![^ ])([^ =]+)=((?:\*{3}|sealed-[0-9a-f]{8})(?=[")]|$)|[^ ]+)""")]
    private static partial Regex Option();

    // Plain "key" is fence_scsi's public reservation key; hexadecimal_kg is the IPMI Kg key.
    [GeneratedRegex(
        "passw|passphrase|secret|token|community|credential|(api|access|auth|priv|private)[-_]?key|[-_]kg$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex SecretName();

    [GeneratedRegex("[-_](file|path|script)$")]
    private static partial Regex FileName();

    [GeneratedRegex("://[^/:]*:[^/]*@")]
    private static partial Regex UrlWithPassword();

    [GeneratedRegex("^sealed-[0-9a-f]{8}$")]
    private static partial Regex SealedMarker();
}
