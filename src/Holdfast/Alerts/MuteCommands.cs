using System.Collections.Immutable;
using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using SubjectPattern = Holdfast.Management.Policies.Pattern;

namespace Holdfast.Cli.Alerts;

/// <summary><c>holdfast alert mute</c>, <c>mutes</c> and <c>unmute</c>.</summary>
internal static class MuteCommands
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    public static Verb Mute()
    {
        var subject = new Argument<string>("SUBJECT")
        {
            Description = "A subject or a pattern, such as node:a, role:db, 'job:gold-*' or '*'.",
        };
        var duration = new DurationOption("--for", "How long to mute it, up to 30d.", TimeSpan.FromHours(2));
        var reason = Arguments.Text("--reason", "A reason to show in the list of mutes.", "TEXT");
        return new Verb(
            "mute",
            "Send no notifications about a subject for a while. Its alerts are still listed.",
            "holdfast alert mute node:a --for 4h --reason \"new disk\""
        )
        {
            subject,
            duration,
            reason,
        }.Does(
            async (run, cancellationToken) =>
            {
                if (run.Get(duration) <= TimeSpan.Zero || run.Get(duration) > Longest)
                    throw new UsageException("mute-duration", "--for must be more than 0 and at most 30d.");
                var alerts = await run.Agent.CallAsync(AlertApi.List, cancellationToken);
                var until = run.Surroundings.Time.GetUtcNow() + run.Get(duration);
                var request = new MuteAsked(run.Get(subject), until, run.Get(reason));
                run.Report.Result(await run.Agent.CallAsync(AlertApi.Mute, request, cancellationToken), mute =>
                    run.Report.Line($"Muted {mute.Subject} until {Phrases.Instant(mute.Until)} (mute {mute.Id}).")
                );
                if (!alerts.Items.Any(alert => SubjectPattern.Matches(request.Subject, alert.Subject)))
                    run.Report.Warn(
                        $"No current alert has the subject {request.Subject}. The mute applies to later alerts. "
                            + "Check the spelling: subjects look like node:a or vault:office."
                    );
            }
        );
    }

    public static Verb List() =>
        new Verb("mutes", "List the active mutes.", "holdfast alert mutes").Does(
            (run, cancellationToken) =>
                run.ShowAsync(AlertApi.ListMutes, mutes => Write(mutes, run.Report), cancellationToken)
        );

    public static Verb Unmute()
    {
        var mute = new Argument<string>("MUTE") { Description = "A mute's ID, or a subject to end all its mutes." };
        return new Verb("unmute", "End a mute.", "holdfast alert unmute node:a") { mute }.Does(
            async (run, cancellationToken) =>
            {
                var all = await run.Agent.CallAsync(AlertApi.ListMutes, cancellationToken);
                var ended = all.Where(known => known.Id == run.Get(mute) || known.Subject == run.Get(mute)).ToList();
                if (ended.Count == 0)
                    throw new HoldfastException(
                        ErrorKind.NotFound,
                        "mute.not-found",
                        $"No mute has the ID or subject {run.Get(mute)}.",
                        "See 'holdfast alert mutes'."
                    );
                foreach (var known in ended)
                    await run.Agent.CallAsync(AlertApi.Unmute.At(known.Id), cancellationToken);
                run.Report.Done(
                    new Done($"Ended {Phrases.Count(ended.Count, "mute", "mutes")} of {ended[0].Subject}.")
                );
            }
        );
    }

    private static void Write(ImmutableArray<AlertMute> mutes, Report report)
    {
        if (mutes.IsEmpty)
        {
            report.Line("No active mutes.");
            return;
        }

        var table = new TextTable("ID", "SUBJECT", "UNTIL", "USER", "REASON");
        foreach (var mute in mutes)
            table.Row(
                mute.Id,
                mute.Subject,
                Phrases.Instant(mute.Until),
                Phrases.OrNothing(mute.By),
                Phrases.OrNothing(mute.Reason)
            );
        table.Write(report.Out, report.Palette, report.Width);
    }
}
