using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.History;

namespace Holdfast.Cli.Alerts;

/// <summary><c>holdfast alert …</c></summary>
internal static class AlertCommands
{
    public static VerbGroup Create() =>
        new(
            "alert",
            "List and acknowledge alerts; set up channels and rules.",
            "holdfast alert list",
            "holdfast alert channel add ops --webhook https://chat.example.org/hooks/abc"
        )
        {
            List(),
            Show(),
            Acknowledge(),
            MuteCommands.Mute(),
            MuteCommands.List(),
            MuteCommands.Unmute(),
            ChannelCommands.Create(),
            RuleCommands.Create(),
        };

    public static Option<string?> Severity(string help) =>
        Arguments.Text("--severity", help, "SEVERITY").AcceptOnlyFromAmong("info", "warning", "critical");

    private static Argument<string> Id() => new("ID") { Description = "The alert's ID from 'holdfast alert list'." };

    private static Verb List()
    {
        var state = Arguments
            .Text("--state", "Only open, acknowledged or closed alerts. The default is the first two.", "STATE")
            .AcceptOnlyFromAmong("open", "acknowledged", "closed");
        var severity = Severity("Only info, warning or critical alerts.");
        var rule = Arguments.Text("--rule", "Only the alerts of this rule.", "RULE");
        var subject = Arguments.Text(
            "--subject",
            "Only the alerts about this subject, such as job:nightly.",
            "SUBJECT"
        );
        var limit = new Option<int?>("--limit")
        {
            Description = "The number of closed alerts, from 1 to 500. The default is 100.",
            HelpName = "N",
        };
        return new Verb(
            "list",
            "List alerts, newest first.",
            "holdfast alert list",
            "holdfast alert list --state closed --subject job:nightly"
        )
        {
            state,
            severity,
            rule,
            subject,
            limit,
        }.Does(
            async (run, cancellationToken) =>
            {
                var call = AlertApi
                    .List.With("state", run.Get(state))
                    .With("severity", run.Get(severity))
                    .With("rule", run.Get(rule))
                    .With("subject", run.Get(subject))
                    .With("limit", run.Get(limit)?.ToString(CultureInfo.InvariantCulture));
                await run.ShowAsync(call, page => Write(page, run.Report), cancellationToken);
            }
        );
    }

    private static Verb Show()
    {
        var id = Id();
        return new Verb(
            "show",
            "Show an alert with its cause and the recommended action.",
            "holdfast alert show 3f2a91c05d7e44b1"
        )
        {
            id,
        }.Does(
            (run, cancellationToken) =>
                run.ShowAsync(AlertApi.Get.At(run.Get(id)), alert => Write(alert, run.Report), cancellationToken)
        );
    }

    private static Verb Acknowledge()
    {
        var (id, comment) = (Id(), Arguments.Text("--comment", "A comment to show with the alert.", "TEXT"));
        var verb = new Verb(
            "acknowledge",
            "Acknowledge an alert, which stops its escalation.",
            "holdfast alert acknowledge 3f2a91c05d7e44b1 --comment \"disk ordered\""
        )
        {
            id,
            comment,
        };
        verb.Aliases.Add("ack");
        return verb.Does(
            async (run, cancellationToken) =>
                run.Report.Done(
                    await run.Agent.CallAsync(
                        AlertApi.Acknowledge.At(run.Get(id)),
                        new AlertComment(run.Get(comment)),
                        cancellationToken
                    )
                )
        );
    }

    private static void Write(Page<AlertRow> page, Report report)
    {
        if (page.Items.IsEmpty)
        {
            report.Line("No alerts.");
            return;
        }

        var table = new TextTable("ID", "SEVERITY", "STATE", "OPENED", "MESSAGE");
        foreach (var alert in page.Items)
            table.Row(alert.Id, alert.Severity, alert.State, Phrases.Instant(alert.Opened), alert.Sentence);
        table.Write(report.Out, report.Palette, report.Width);
        if (page.Next is not null)
            report.Warn("Older alerts are not shown. Raise --limit, or filter with --rule or --subject.");
    }

    private static void Write(AlertRow alert, Report report)
    {
        report.Line(report.Palette.Bold(alert.Sentence));
        Field("Cause", alert.Because);
        Field("Action", alert.Hint);
        Field("Severity", report.Palette.State(alert.Severity));
        Field("State", alert.Flapping ? $"{alert.State}, flapping" : alert.State);
        Field("Subject", alert.Subject);
        Field("Rule", alert.Rule);
        Field("Opened", Phrases.Instant(alert.Opened));
        Field(
            "Last seen",
            $"{Phrases.Instant(alert.Last)} ({Phrases.Count(alert.Count, "occurrence", "occurrences")})"
        );
        Field("Acknowledged by", alert.AcknowledgedBy);
        Field("Comment", alert.Comment);
        Field("Closed", alert.Closed is { } closed ? Phrases.Instant(closed) : null);
        Field("Outcome", alert.Outcome);

        void Field(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value))
                report.Line($"{name + ':', -17}{value}");
        }
    }
}
