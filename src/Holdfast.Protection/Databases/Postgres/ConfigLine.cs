using System.Text.RegularExpressions;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>A setting or include directive of a PostgreSQL configuration file.</summary>
/// <param name="Name">Its name in lower case.</param>
/// <param name="Value">Its value, unquoted.</param>
public sealed partial record ConfigLine(string Name, string Value)
{
    /// <summary>Parses a line; null for a comment or a blank line.</summary>
    public static ConfigLine? Parse(string line) =>
        Setting().Match(line) is { Success: true, Groups: var parts }
            ? new(parts["name"].Value.ToLowerInvariant(), Escape().Replace(parts["value"].Value, "$1"))
            : null;

    // Double quotes are those of pg_hba.conf and pg_ident.conf.
    [GeneratedRegex(
        """^\s*(?<name>(?>[\w.]+))\s*=?\s*(?:'(?<value>(?:[^'\\]|\\.|'')*)'|"(?<value>[^"]*)"|(?<value>[^\s#]+))"""
    )]
    private static partial Regex Setting();

    [GeneratedRegex(@"[\\'](.)")]
    private static partial Regex Escape();
}
