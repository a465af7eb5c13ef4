using System.CommandLine.Parsing;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary>Catches the cases in which a restic script would make <c>forget</c> remove more than restic does.</summary>
internal static class ForgetHostGuards
{
    public static void Check(Invocation run, IReadOnlyList<Snapshot> snapshots)
    {
        foreach (var (option, value) in run.Parsed.Tokens.Zip(run.Parsed.Tokens.Skip(1)))
        {
            if (
                option is { Type: TokenType.Option, Value: "-H" }
                && IsCount(value.Value)
                && !snapshots.Any(snapshot => snapshot.Hostname == value.Value)
            )
            {
                throw new UsageException(
                    "invalid",
                    $"-H means --host, and no snapshot is from a host '{value.Value}'. Nothing was removed.",
                    $"For restic's -H, use --keep-hourly {value.Value}."
                );
            }
        }
    }

    public static void WarnOfIgnoredHost(Invocation run)
    {
        if (
            run.Typed("--host") is null
            && run.Variable(ResticDefaults.HostVariable) is { } host
            && ResticDefaults.Host(run) is null
        )
        {
            run.Report.Warn(
                $"RESTIC_HOST does not apply with --vault or HOLDFAST_VAULT, so the rules apply to all hosts. To limit them, add --host {host}."
            );
        }
    }

    private static bool IsCount(string text) => text == "unlimited" || (text.Length > 0 && text.All(char.IsAsciiDigit));
}
