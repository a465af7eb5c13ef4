using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Reference;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Exit codes, error codes, and the codes of warnings, problems, findings, events and approvals.</summary>
internal static partial class CodeInterface
{
    public static IEnumerable<InterfaceEntry> Describe(Manual? manual)
    {
        var errors = ErrorReference.Errors().ToList();
        var areas = errors.Select(error => AreaOf(error.Code)).ToHashSet();
        var codes = ProductSource
            .Files.SelectMany(text => DottedLiteral().Matches(text))
            .Select(match => match.Groups["code"].Value)
            .Where(code => areas.Contains(AreaOf(code)) && !FileName().IsMatch(code));
        return
        [
            new("exit", Enum.GetValues<ExitCode>().Select(code => $"{(int)code}")),
            .. errors.Select(error => new InterfaceEntry($"error {error.Code}", [$"exit={error.Exit}"])),
            new("codes", manual?.Shown(codes.Except(errors.Select(error => error.Code))) ?? codes),
        ];
    }

    private static string AreaOf(string code) => code.Split('.')[0];

    [GeneratedRegex("\"(?<code>[a-z][a-z-]+\\.[a-z][a-z0-9-]*[a-z0-9])\"")]
    private static partial Regex DottedLiteral();

    [GeneratedRegex(@"\.(conf|crt|db|html|img|jsonl?|key|lock|log|mbstream|pem|pid|qcow2|raw|rdb|signal|sock|sql)$")]
    private static partial Regex FileName();
}
