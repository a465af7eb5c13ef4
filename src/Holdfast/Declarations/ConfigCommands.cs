using System.CommandLine;
using Holdfast.Cli.Client;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Declarations;

/// <summary><c>holdfast config …</c></summary>
internal static class ConfigCommands
{
    public static VerbGroup Create() => new("config", "Validate configuration files.", "holdfast config check roles.yaml")
    {
        Check(),
    };

    private static string Contents(CheckResult result)
    {
        string?[] parts =
        [
            Phrases.Named([.. result.Roles.Except(result.Jobs)], "role", "roles"),
            Phrases.Named(result.Jobs, "job", "jobs"),
            Phrases.Named(result.Syncs, "sync", "syncs"),
            Phrases.Named(result.Calendars, "calendar", "calendars"),
            Phrases.Named(result.Policies, "policy", "policies"),
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    private static Verb Check()
    {
        var file = new Argument<string?>("FILE") { Description = "The YAML configuration file; '-' reads standard input.", Arity = ArgumentArity.ZeroOrOne };
        var option = ApplyCommand.File();
        option.Required = false;
        option.Description = "The configuration file, as an alternative to the FILE argument.";
        return new Verb("check", "Validate the keys, types and values of a configuration file. Needs no running agent.", "holdfast config check roles.yaml") { file, option }
            .Does(async (run, cancellationToken) =>
            {
                var name = run.Get(file) ?? run.Get(option) ?? throw new UsageException("argument-missing", "'holdfast config check' needs FILE.", "For example: holdfast config check roles.yaml.");
                var result = DeclarationCheck.Check(await DeclarationFile.ReadAsync(run, name, cancellationToken));
                if (!result.Valid) throw DeclarationCheck.Refusal(result);

                run.Report.Result(result, CliJson.Printed.CheckResult, r =>
                {
                    foreach (var warning in r.Warnings) run.Report.Warn(warning.ToString());
                    run.Report.Line($"{r.File} is valid: {Contents(r)}.");
                });
            });
    }
}
