using System.CommandLine;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.Client;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Declarations;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Declarations;

/// <summary><c>holdfast config …</c></summary>
internal static class ConfigCommands
{
    public static VerbGroup Create() => new(
        "config", "Export the configuration, and validate configuration files.",
        "holdfast config check roles.yaml", "holdfast config export")
    {
        Check(),
        Export(),
        Schema(),
    };

    private static Verb Export()
    {
        var unmasked = new Option<bool>("--unmasked")
        {
            Description = "Keep the passwords that are written out in commands and environment variables.",
        };
        return new Verb(
            "export",
            "Print the configuration as YAML that 'apply' accepts, with references instead of secrets.",
            "holdfast config export") { unmasked }
            .Does((run, stop) => run.ShowAsync(ConfigurationApi.Export.With("unmasked", run.Get(unmasked)), export =>
            {
                foreach (var warning in export.Warnings) run.Report.Warn(warning);
                run.Report.Out.Write(export.Yaml);
            }, stop));
    }

    private static Verb Schema() =>
        new Verb("schema", "Print the JSON Schema of configuration files, for editors.", "holdfast config schema")
            .Does((run, _) =>
            {
                run.Report.JsonText(ConfigurationSchema.Write(new DeclarationSchema(JobWorkers.Validate)));
                return Task.CompletedTask;
            });

    private static string Contents(CheckResult result)
    {
        string?[] parts =
        [
            Phrases.Named([.. result.Roles.Except(result.Jobs)], "role", "roles"),
            Phrases.Named(result.Jobs, "job", "jobs"),
            Phrases.Named(result.Syncs, "sync", "syncs"),
            Phrases.Named(result.Calendars, "calendar", "calendars"),
            Phrases.Named(result.Policies, "policy", "policies"),
            .. result.Objects,
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    private static Verb Check()
    {
        var file = new Argument<string?>("FILE") { Description = "The YAML configuration file; '-' reads standard input.", Arity = ArgumentArity.ZeroOrOne };
        var option = ConfigurationInput.Option(isRequired: false);
        return new Verb("check", "Validate the keys, types and values of a configuration file. Needs no running agent.", "holdfast config check roles.yaml") { file, option }
            .Does(async (run, cancellationToken) =>
            {
                string[] names = run.Get(file) is { } name ? [name, .. run.Get(option)] : run.Get(option);
                if (names.Length == 0)
                    throw new UsageException("argument-missing", "'holdfast config check' needs FILE.",
                        "For example: holdfast config check roles.yaml.");
                var result = DeclarationCheck.Check(await ConfigurationInput.ReadAsync(run, names, cancellationToken));
                if (!result.Valid) throw DeclarationCheck.Refusal(result);

                run.Report.Result(result, CliJson.Printed.CheckResult, r =>
                {
                    foreach (var warning in r.Warnings) run.Report.Warn(warning.ToString());
                    run.Report.Line($"{r.File} is valid: {Contents(r)}.");
                });
            });
    }
}
