using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster authority …</c></summary>
internal static class AuthorityCommands
{
    public static VerbGroup Create() => new("authority", "Show or replace the cluster's certificate authority.", "holdfast cluster authority show", "holdfast cluster authority replace")
    {
        new Verb("show", "Show the certificate authority, its expiry date and the progress of a replacement.", "holdfast cluster authority show")
            .Does((run, cancellationToken) => run.ShowAsync(UpgradeApi.GetAuthority, status => Write(status, run.Report), cancellationToken)),
        new Verb("replace", "Replace the certificate authority without downtime, before it expires or if its key may be compromised (run 'holdfast node revoke' for the compromised node first). etcd members restart one at a time and no role moves. If interrupted, run it again to resume.",
            "holdfast cluster authority replace")
            .Destructive((run, stop) => ClusterPreviews.ReplaceAuthorityAsync(run.Agent, stop))
            .Does((run, cancellationToken) => ProgressView.FollowAsync(run.Report, "Replacing the certificate authority…", run.Agent.FollowAsync(UpgradeApi.ReplaceAuthority, cancellationToken), cancellationToken)),
    };

    private static void Write(AuthorityStatus status, Report report)
    {
        var table = new TextTable("AUTHORITY", "EXPIRES", "FINGERPRINT");
        Row("current", status.Present);
        Row("next", status.Next);
        Row("previous", status.Former);
        table.Write(report.Out, report.Palette, report.Width);
        if (status.Behind.Count == 0 && status is { Next: null, Former: null }) return;
        report.Line();
        report.Line($"A replacement is in progress.{(status.Behind.Count == 0 ? "" : $" {string.Join(", ", status.Behind)} {(status.Behind.Count == 1 ? "has" : "have")} not completed the current step.")} To resume: holdfast cluster authority replace");

        void Row(string what, AuthorityInfo? authority)
        {
            if (authority is not null) table.Row(what, Phrases.Instant(authority.Expires), authority.Fingerprint);
        }
    }
}
