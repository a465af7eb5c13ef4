using System.Collections.Immutable;
using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Alerts;

/// <summary><c>holdfast alert channel …</c></summary>
internal static class ChannelCommands
{
    public static VerbGroup Create() =>
        new(
            "channel",
            "Set up and test email, webhook and command channels.",
            "holdfast alert channel list",
            "holdfast alert channel test ops"
        )
        {
            List(),
            Save(
                new Verb(
                    "add",
                    "Add a channel. The first one receives the default alerts; give later ones a --severity.",
                    "holdfast alert channel add ops --webhook https://chat.example.org/hooks/abc",
                    "holdfast alert channel add chat --webhook - --format teams --severity warning",
                    "holdfast alert channel add mail --smtp smtp.example.org --from holdfast@example.org --to ops@example.org --user holdfast --ask-secret",
                    "holdfast alert channel add pager --command /usr/local/bin/page-on-call --user nobody"
                ),
                isNew: true
            ),
            Save(
                new Verb(
                    "set",
                    "Change a channel. Settings that you omit are kept.",
                    "holdfast alert channel set mail --to ops@example.org,dba@example.org",
                    "holdfast alert channel set ops --ask-secret < secret.txt"
                ).Destructive(),
                isNew: false
            ),
            Test(),
            Remove(),
        };

    private static Argument<string> Name() => new("CHANNEL") { Description = "The channel's name." };

    private static Verb List() =>
        new Verb("list", "List the channels and their delivery problems.", "holdfast alert channel list").Does(
            (run, cancellationToken) =>
                run.ShowAsync(AlertApi.ListChannels, channels => Write(channels, run.Report), cancellationToken)
        );

    private static Verb Save(Verb verb, bool isNew)
    {
        var name = Name();
        verb.Add(name);
        var options = new ChannelOptions(verb);
        return verb.Does(
            async (run, cancellationToken) =>
            {
                var present = isNew
                    ? new AlertChannel { Name = run.Get(name), Revision = Revisions.None }
                    : await FindAsync(run, run.Get(name), cancellationToken);
                var channel = await options.ApplyAsync(run, present, cancellationToken);
                if (run.IsDryRun)
                {
                    DryRun.Show(run, SettingChanges.Between($"channel {channel.Name}", present, channel));
                    return;
                }

                run.Report.Done(
                    await run.Agent.CallAsync(AlertApi.PutChannel.At(channel.Name), channel, cancellationToken)
                );
            }
        );
    }

    private static Verb Test()
    {
        var name = Name();
        return new Verb(
            "test",
            "Send a test message. Exits with 4 if it is not delivered.",
            "holdfast alert channel test ops"
        )
        {
            name,
        }.Does(
            async (run, cancellationToken) =>
                run.Report.Done(await run.Agent.CallAsync(AlertApi.TestChannel.At(run.Get(name)), cancellationToken))
        );
    }

    private static Verb Remove()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb(
            "remove",
            "Delete a channel with its stored secret and its queued notifications.",
            "holdfast alert channel remove ops"
        )
        {
            name,
            yes,
        }
            .Destructive((run, stop) => AlertPreviews.RemoveChannelAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Delete channel {run.Get(name)} and discard its queued notifications?");
                    run.Report.Done(
                        await run.Agent.CallAsync(AlertApi.DeleteChannel.At(run.Get(name)), cancellationToken)
                    );
                }
            );
    }

    private static async Task<AlertChannel> FindAsync(
        Invocation run,
        string name,
        CancellationToken cancellationToken
    ) =>
        (await run.Agent.CallAsync(AlertApi.ListChannels, cancellationToken)).FirstOrDefault(known =>
            known.Name == name
        )
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "channel.not-found",
            $"The channel {name} does not exist.",
            "Create it with 'holdfast alert channel add'."
        );

    private static void Write(ImmutableArray<AlertChannel> channels, Report report)
    {
        if (channels.IsEmpty)
        {
            report.Line("No channels, so no notifications are sent. Add one: holdfast alert channel add --help");
            return;
        }

        var table = new TextTable("CHANNEL", "DEFAULT", "STATE", "SEVERITY", "DESTINATION");
        foreach (var channel in channels)
            table.Row(
                channel.Name,
                channel.IsDefault == true ? "yes" : Phrases.Nothing,
                channel.Problem is null ? "active" : "failing",
                channel.MinSeverity is { } severity ? Phrases.Word(severity) : Phrases.Nothing,
                DestinationOf(channel)
            );
        table.Write(report.Out, report.Palette, report.Width);
        foreach (var channel in channels.Where(channel => channel.Problem is not null))
            report.Warn($"Channel {channel.Name} is failing: {channel.Problem}");
    }

    private static string DestinationOf(AlertChannel channel) =>
        channel switch
        {
            { Mail: { } mail } => $"email to {string.Join(", ", mail.To)} via {mail.Host}:{mail.Port}",
            // The path of a chat service's URL is a credential.
            { Webhook: { } webhook } =>
                $"{webhook.Format?.ToString() ?? "webhook"} at {new Uri(webhook.Url).Authority}",
            { Command: { } command } => $"command {command.Command[0]} as {command.User}",
            _ => Phrases.Nothing,
        };
}
