using System.Text.RegularExpressions;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>Lists the error codes by finding where the source creates each error.</summary>
internal static partial class ErrorReference
{
    private const string Hole = @"\{(?>[^{}]+|(?<open>\{)|(?<-open>\}))*(?(open)(?!))\}";
    private const string Creation =
        @"ErrorKind\.(?<kind>\w+),|(?<usage>new UsageException)\(|ResourceFailure\.Of\(|\.AsEffectOf\(";
    private const string Code = "\"(?<code>[a-z][a-z0-9.-]*[a-z0-9])\"|(?<constant>[A-Z]\\w+)";
    private const string Message = $"\\$?\"(?<message>(?>\\\\.|{Hole}|[^\"\\n])*)\"(?<continued>\\s*\\+)?";

    private static readonly string[] Page = File.ReadAllLines(
        Path.Combine(Repository.Root, "docs", "reference", "error-codes.md")
    );

    public static string Generate() =>
        new MarkdownPage("Error codes")
            .Add(
                """
                Codes are stable; messages may change. The CLI prints the code in brackets at the end of an error, and
                `--json` and the REST API return it as `code`. See also the [exit codes](../exit-codes.md).

                The table shows one message per code, with `…` for the variable parts. It omits codes that are assembled
                at run time, such as `KIND.not-found` (exit 3), `KIND.changed` (someone else saved first, exit 4) and the
                `check.*` findings of `vault check`.
                """
            )
            .Table(
                ["Code", "Exit", "Message"],
                Errors()
                    .GroupBy(error => error.Code)
                    .OrderBy(group => group.Key, StringComparer.Ordinal)
                    .Select(group =>
                        new[]
                        {
                            $"`{group.Key}`",
                            string.Join(", ", group.Select(error => error.Exit).Distinct().Order()),
                            MarkdownPage.Escape(
                                group
                                    .Select(error => error.Message)
                                    .Where(message => message.Any(char.IsLetter))
                                    .OrderByDescending(message => IsShown(group.Key, message))
                                    .ThenByDescending(message => char.IsUpper(message[0]))
                                    .ThenBy(message => message.Length)
                                    .ThenBy(message => message, StringComparer.Ordinal)
                                    .FirstOrDefault()
                                    ?? "…"
                            ),
                        }
                    )
            )
            .ToString();

    public static IEnumerable<(string Code, int Exit, string Message)> Errors()
    {
        foreach (var source in ProductSource.Files)
        {
            foreach (var groups in Error().Matches(source).Select(match => match.Groups))
            {
                var name = groups["code"].Success
                    ? groups["code"].Value
                    : Regex.Match(source, $"const string {groups["constant"]} = \"(.+?)\"").Groups[1].Value;
                if (name.Length == 0)
                    continue;

                var error =
                    groups["usage"].Success ? new UsageException(name, "")
                    : name == "wait.timed-out" ? new WaitTimeoutException("", "")
                    : groups["kind"].Success
                        ? new HoldfastException(Enum.Parse<ErrorKind>(groups["kind"].Value), name, "")
                    : Agent.Resources.ResourceFailure.Of(name, "");
                var message = Interpolation()
                    .Replace(groups["message"].Value, "…")
                    .Replace("\\\"", "\"")
                    .Replace("\\n", " ");
                yield return (error.Code, (int)ExitCodes.Of(error), message + (groups["continued"].Success ? "…" : ""));
            }
        }
    }

    // A code keeps its example while the source has it. To choose another of its messages, edit the page.
    private static bool IsShown(string code, string message) =>
        Page.Any(row =>
            row.StartsWith($"| `{code}` |", StringComparison.Ordinal)
            && row.EndsWith($"| {MarkdownPage.Escape(message)} |", StringComparison.Ordinal)
        );

    [GeneratedRegex($@"({Creation})\s*({Code}),\s*({Message})?")]
    private static partial Regex Error();

    [GeneratedRegex(Hole)]
    private static partial Regex Interpolation();
}
