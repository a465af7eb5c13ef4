using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Settings;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast settings …</c></summary>
internal static class SettingsCommands
{
    public static VerbGroup Create() => new("settings", "Show and change management service settings.", "holdfast settings show", "holdfast settings set history.eventsDays=30 secondPerson.acts=node.evict,role.delete")
    {
        Show(),
        Set(),
        TestDatabase(),
    };

    private static Verb Show() => new Verb("show", "Show the settings.", "holdfast settings show", "holdfast settings show --json")
        .Does(async (run, cancellationToken) =>
        {
            // Untyped, so that the settings of a newer service are shown too.
            var text = await run.Agent.GetTextAsync(SettingsApi.Get, cancellationToken);
            if (run.Json)
            {
                run.Report.JsonText(text);
                return;
            }

            var table = new TextTable("NAME", "VALUE");
            foreach (var (name, value) in SettingsText.Flat(JsonElement.Parse(text)).Where(item => item.Name != "revision")) table.Row(name, value.Length == 0 ? SettingsEdit.Nothing : value);
            table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
        });

    private static Verb Set()
    {
        var changes = new Argument<string[]>("NAME=VALUE") { Description = $"The settings to change. Separate list values with commas; '{SettingsEdit.Nothing}' clears a value.", Arity = ArgumentArity.OneOrMore };
        return new Verb("set", "Change one or more settings atomically.", "holdfast settings set history.eventsDays=30", "holdfast settings set secondPerson.all=true", "holdfast settings set consoleAddress=https://holdfast.example.org:7400") { changes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var settings = await run.Agent.GetObjectAsync(SettingsApi.Get, cancellationToken);
                var changed = run.Get(changes).Aggregate(settings, SettingsEdit.Set);
                if (run.IsDryRun) DryRun.Show(run, SettingChanges.BetweenJson("the management service", settings, changed));
                else run.Report.Done(await run.Agent.SendObjectAsync(SettingsApi.Put, changed, cancellationToken));
            });
    }

    private static Verb TestDatabase()
    {
        var file = Arguments.Text("--database-file", "A file containing the database URL, postgres://USER:PASSWORD@HOST/DATABASE. The default is the database in use.", "FILE");
        return new Verb("test-database", "Test whether a PostgreSQL database can serve as the history database. Connects from the node that runs the management service and changes nothing.", "holdfast settings test-database --database-file /etc/holdfast/history.url") { file }
            .Does(async (run, cancellationToken) =>
            {
                var address = run.Get(file) is { } path ? (await File.ReadAllTextAsync(path, cancellationToken)).Trim() : null;
                var report = await run.Agent.CallAsync(SettingsApi.TestDatabase, new DatabaseAsked(address), cancellationToken);
                run.Report.Result(report, found =>
                {
                    run.Report.Line($"{found.Database}{(found.Version is { } version ? $", {version}, {found.Milliseconds} ms" : "")}");
                    run.Report.Line(found.Hint is { } hint ? $"{found.Sentence} {hint}" : found.Sentence);
                });
                return (int)(report.Works ? ExitCode.Ok : ExitCode.Conflict);
            });
    }
}
