using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Reference;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Exit codes, error codes, and the codes of warnings, problems, findings, events and approvals.</summary>
internal static partial class CodeInterface
{
    public static IEnumerable<InterfaceEntry> Describe()
    {
        var errors = ErrorReference.Errors().ToList();
        var otherCodes = ProductSource
            .Files.SelectMany(text => DottedLiteral().Matches(text))
            .Select(match => match.Groups["code"].Value)
            .Where(code => !FileName().IsMatch(code))
            .ToList();
        var areas = errors.Select(error => AreaOf(error.Code)).ToHashSet();
        return
        [
            new("exit", Enum.GetValues<ExitCode>().Select(code => $"{code}={(int)code}")),
            .. errors.Select(error => new InterfaceEntry($"error {error.Code}", [$"exit={error.Exit}"])),
            .. otherCodes
                .GroupBy(AreaOf)
                .Where(area => areas.Contains(area.Key))
                .Select(area => new InterfaceEntry($"codes {area.Key}", area)),
        ];
    }

    private static string AreaOf(string code) => code.Split('.')[0];

    [GeneratedRegex("\"(?<code>[a-z][a-z-]+\\.[a-z][a-z0-9-]*[a-z0-9])\"")]
    private static partial Regex DottedLiteral();

    [GeneratedRegex(@"\.(conf|crt|db|html|img|jsonl?|key|lock|log|mbstream|pem|pid|qcow2|raw|signal|sock)$")]
    private static partial Regex FileName();
}
