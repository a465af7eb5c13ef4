using System.Text.RegularExpressions;
using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Policies;

/// <summary>A declaration taken apart: its policies, which the management service takes, and everything else, which any node takes. In both, every line is where it was.</summary>
/// <param name="Policies">The policies; empty when there is none.</param>
/// <param name="Others">Roles, jobs and calendars; empty when there are none.</param>
public sealed partial record PolicyDocuments(string Policies, string Others)
{
    private const string Separator = "---";

    /// <summary>Whether there is a policy in a text. What cannot be read has none: whoever reads the rest says what is wrong with it.</summary>
    public static bool HasPolicy(string yaml) => yaml.Contains("Policy", StringComparison.Ordinal) && Of(yaml).Policies.Length > 0;

    /// <summary>Takes a declaration apart.</summary>
    public static PolicyDocuments Of(string yaml) => Of(yaml, PolicyText.IsPolicy);

    /// <summary>Counts the lines as the YAML parser does.</summary>
    internal static int CountLines(string yaml) => AfterLineBreak().Split(yaml).Count(line => line.Length > 0);

    /// <summary>Takes it apart with other documents in the place of the policies.</summary>
    internal static PolicyDocuments Of(string yaml, Func<YamlNode, bool> isChosen)
    {
        var lines = AfterLineBreak().Split(yaml);
        var isPolicy = new bool[lines.Length];
        var others = 0;
        foreach (var root in new YamlReading("declaration").Load(yaml).Select(document => document.RootNode))
        {
            if (!isChosen(root))
            {
                others += YamlReading.IsEmpty(root) ? 0 : 1;
                continue;
            }

            var first = (int)root.Start.Line - 1;
            isPolicy[first] = true;
            for (var line = first + 1; line < lines.Length && !IsEnd(lines[line]); line++) isPolicy[line] = true;
        }

        if (!isPolicy.Contains(true)) return new PolicyDocuments("", yaml);
        return new PolicyDocuments(Only(true), others == 0 ? "" : Only(false));

        string Only(bool policies) => string.Concat(lines.Select((line, index) =>
            isPolicy[index] == policies ? line : (line.StartsWith(Separator, StringComparison.Ordinal) ? Separator : "") + LineBreakOf(line)));
    }

    private static string LineBreakOf(string line) => line[line.AsSpan().TrimEnd("\r\n\u0085\u2028\u2029").Length..];

    // Every line break that the YAML parser counts.
    [GeneratedRegex(@"(?<=[\n\u0085\u2028\u2029])|(?<=\r)(?!\n)")]
    private static partial Regex AfterLineBreak();

    private static bool IsEnd(string line) => line.StartsWith(Separator, StringComparison.Ordinal) || line.StartsWith("...", StringComparison.Ordinal);
}
