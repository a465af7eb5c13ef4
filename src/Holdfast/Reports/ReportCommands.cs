using System.CommandLine;
using System.Text;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Reports;

namespace Holdfast.Cli.Reports;

/// <summary><c>holdfast report …</c></summary>
internal static class ReportCommands
{
    public static VerbGroup Create() =>
        new(
            "report",
            "Show or email a daily or weekly summary of backups and vault capacity.",
            "holdfast report show",
            "holdfast report set morning --channel mail"
        )
        {
            Show(),
            List(),
            Set(),
            Send(),
            Remove(),
        };

    private static Verb Show()
    {
        var period = Arguments.Text(
            "--period",
            "daily (the last 24 hours, the default) or weekly (the last 7 days).",
            "PERIOD"
        );
        var csv = new Option<bool>("--csv") { Description = "Print CSV, for a spreadsheet." };
        return new Verb(
            "show",
            "Show job runs, coverage gaps, verification and the time until each vault is full.",
            "holdfast report show",
            "holdfast report show --period weekly --csv > week.csv"
        )
        {
            period,
            csv,
        }.Does(
            async (run, cancellationToken) =>
            {
                if (!run.Get(csv))
                {
                    await run.ShowAsync(
                        ReportApi.Get.With("period", run.Get(period)),
                        report => run.Report.Line(string.Join('\n', ReportText.Lines(report))),
                        cancellationToken
                    );
                    return;
                }

                if (run.Json)
                    throw new UsageException(
                        "conflicting-options",
                        "--csv and --json cannot be combined.",
                        "Choose one of them."
                    );
                var file = await run.Agent.DownloadAsync(
                    ReportApi.GetCsv.With("period", run.Get(period)),
                    cancellationToken
                );

                // The cells are escaped already, and the line ends must stay CRLF.
                await run.Report.Screen.WriteAsync(Encoding.UTF8.GetString(file));
            }
        );
    }

    private static Verb List() =>
        new Verb("list", "List the report schedules and their delivery problems.", "holdfast report list").Does(
            (run, cancellationToken) =>
                run.ShowAsync(ReportApi.ListSchedules, schedules => Write(schedules, run.Report), cancellationToken)
        );

    private static Verb Set()
    {
        var name = Name();
        var channel = Arguments.Text("--channel", "The email channel. Required for a new schedule.", "NAME");
        var period = Arguments.Text("--period", "daily (the default) or weekly.", "PERIOD");
        var day = Arguments.Text("--day", "The day of a weekly report. The default is monday.", "WEEKDAY");
        var at = Arguments.Text("--at", "The time of day. The default is 07:00.", "HH:MM");
        var zone = Arguments.Text("--zone", "The time zone, such as Europe/Berlin. The default is UTC.", "ZONE");
        return new Verb(
            "set",
            "Create or change a schedule that emails the report. Settings that you omit are kept.",
            "holdfast report set morning --channel mail",
            "holdfast report set review --channel mail --period weekly --day friday --at 15:00 --zone Europe/Berlin"
        )
        {
            name,
            channel,
            period,
            day,
            at,
            zone,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var present = await FindAsync(run, run.Get(name), cancellationToken)
                        ?? new(run.Get(channel) ?? throw NotFound(run.Get(name)), Revision: Revisions.None);
                    var becomesDaily = ReportSchedule.Daily.Equals(run.Get(period), StringComparison.OrdinalIgnoreCase);
                    var schedule = present with
                    {
                        Channel = run.Get(channel) ?? present.Channel,
                        Period = run.Get(period) ?? present.Period,
                        Day = run.Get(day) ?? (becomesDaily ? null : present.Day),
                        At = run.Get(at) ?? present.At,
                        Zone = run.Get(zone) ?? present.Zone,
                    };
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            SettingChanges.Between(
                                $"report {run.Get(name)}",
                                present.Revision == Revisions.None ? null : present,
                                schedule
                            )
                        );
                        return;
                    }

                    run.Report.Done(
                        await run.Agent.CallAsync(ReportApi.PutSchedule.At(run.Get(name)), schedule, cancellationToken)
                    );
                }
            );
    }

    private static Verb Send()
    {
        var name = Name();
        return new Verb(
            "send",
            "Email an additional report now. Exits with 4 if it is not delivered.",
            "holdfast report send morning"
        )
        {
            name,
        }.Does(
            async (run, cancellationToken) =>
                run.Report.Done(await run.Agent.CallAsync(ReportApi.Send.At(run.Get(name)), cancellationToken))
        );
    }

    private static Verb Remove()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb("remove", "Delete a report schedule.", "holdfast report remove morning") { name, yes }
            .Destructive((run, stop) => AlertPreviews.RemoveReportAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Delete report schedule {run.Get(name)}?");
                    run.Report.Done(
                        await run.Agent.CallAsync(ReportApi.DeleteSchedule.At(run.Get(name)), cancellationToken)
                    );
                }
            );
    }

    private static Argument<string> Name() => new("NAME") { Description = "The schedule's name." };

    private static async Task<ReportSchedule?> FindAsync(
        Invocation run,
        string name,
        CancellationToken cancellationToken
    ) =>
        (await run.Agent.CallAsync(ReportApi.ListSchedules, cancellationToken))
            .FirstOrDefault(status => status.Name == name)
            ?.Schedule;

    private static HoldfastException NotFound(string name) =>
        new(
            ErrorKind.NotFound,
            "report.not-found",
            $"Report schedule {name} does not exist.",
            "See 'holdfast report list'. To create it, use 'holdfast report set' with --channel."
        );

    private static void Write(ReportScheduleStatus[] schedules, Report output)
    {
        if (schedules.Length == 0)
        {
            output.Line("No report is scheduled. Add a schedule: holdfast report set NAME --channel CHANNEL");
            return;
        }

        var table = new TextTable("NAME", "SCHEDULE", "CHANNEL", "STATE", "LAST SENT", "NEXT");
        foreach (var (name, schedule, next, lastSent, problem) in schedules)
            table.Row(
                name,
                $"{schedule.Day ?? schedule.Period} {schedule.At} {schedule.Zone}",
                schedule.Channel,
                problem is null ? "active" : "failing",
                lastSent is { } sent ? Phrases.Instant(sent) : "never",
                next is { } due ? Phrases.Instant(due) : ReportText.Unknown
            );
        table.Write(output.Out, output.Palette, output.Width);
        foreach (var status in schedules.Where(status => status.Problem is not null))
            output.Warn($"Report {status.Name} is failing. {status.Problem}");
    }
}
