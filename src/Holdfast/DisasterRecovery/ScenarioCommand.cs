using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover SCENARIO</c>, generated from the scenario's description.</summary>
/// <param name="yes">The option of another command that runs the scenario.</param>
internal sealed class ScenarioCommand(IDisasterScenario scenario, Option<bool>? yes = null)
{
    private readonly Option<bool> _yes = yes ?? Confirmation.Option();
    private readonly RecoverOptions _shared = new();
    private readonly Option<string?> _journal = RecoverOptions.JournalDirectory();
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the plan and change nothing." };
    private readonly Dictionary<string, Func<Invocation, string?>> _readers = [];

    public Verb Create()
    {
        var verb = new Verb(scenario.Info.Name, scenario.Info.Description, [.. scenario.Examples]);
        foreach (var option in scenario.Info.Options)
            _readers[option.Name] = option.Name == RecoveryKeyOption.Name ? LastingKeyFile : Add(verb, option);
        verb.Add(_dryRun);
        verb.Add(_yes);
        verb.Add(_journal);
        return _shared
            .AddTo(verb)
            .Destructive()
            .Does(
                (run, stop) => _shared.UseAsync(run, context => RunAsync(run, context, ReadOptions(run), stop), stop)
            );
    }

    /// <summary>Runs the scenario for another command, with the vault of a job.</summary>
    public async Task RunAsync(
        Invocation run,
        JobVault vault,
        Dictionary<string, string> options,
        CancellationToken stop
    )
    {
        await _shared.SelectVaultAsync(run, vault, stop);
        await _shared.UseAsync(run, context => RunAsync(run, context, options, stop), stop);
    }

    private static Func<Invocation, string?> Add(Verb verb, ScenarioOption option)
    {
        if (option.Required)
        {
            var argument = new Argument<string>(option.Placeholder!) { Description = option.Description };
            verb.Add(argument);
            return run => run.Get(argument);
        }

        if (option.Placeholder is null)
        {
            var flag = new Option<bool>($"--{option.Name}") { Description = option.Description };
            verb.Add(flag);
            return run => run.Get(flag) ? "true" : null;
        }

        var text = Arguments.Text($"--{option.Name}", option.Description, option.Placeholder);
        verb.Add(text);
        return run => run.Get(text);
    }

    private static void Show(Invocation run, RecoveryPlan plan) => run.Report.Result(plan, _ =>
        {
            foreach (var line in PlanText.Lines(plan, run.Surroundings.Time.GetUtcNow()))
                run.Report.Line(line);
        });

    // The journal keeps the path, so that the console and the printed command can resume with it.
    private string? LastingKeyFile(Invocation run) =>
        _shared.KeyFile(run) is { } file && Path.GetFullPath(file) is var path && RecoveryKeyOption.IsLasting(path)
            ? path
            : null;

    private Dictionary<string, string> ReadOptions(Invocation run) =>
        _readers
            .Where(reader => reader.Value(run) is not null)
            .ToDictionary(reader => reader.Key, reader => reader.Value(run)!);

    private async Task RunAsync(
        Invocation run,
        DisasterRecoveryContext context,
        Dictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var runner = new DisasterRecoveryRunner(context, RecoverOptions.Journals(run, _journal));
        if (run.IsDryRun)
        {
            var plan = await runner.PlanAsync(scenario, options, cancellationToken);
            Show(run, plan);
            plan.RequireUnblocked();
            run.Report.Line("Dry run: nothing was changed.");
            return;
        }

        var journal = await runner.RunAsync(scenario, options, plan => Confirm(run, plan), null, cancellationToken);
        run.Report.Result(journal, DisasterDocumentJson.Default.DisasterRecoveryJournal, _ =>
            run.Report.Line(
                options.ContainsKey(DisasterRecoveryRunner.DrillOption)
                    ? "The drill passed."
                    : $"The recovery is complete.\n{journal.UndoHint()}".TrimEnd()
            )
        );
    }

    private void Confirm(Invocation run, RecoveryPlan plan)
    {
        Show(run, plan);
        plan.RequireUnblocked();
        run.Report.Line();
        if (!Confirmation.IsPossible(run, _yes))
            throw new UsageException(
                "confirmation-required",
                "A recovery needs confirmation, and there is no terminal to ask on. Nothing was changed.",
                "Review the plan, then add --yes."
            );
        Confirmation.Ask(
            run,
            _yes,
            plan.Steps.Any(step => step.Done) ? "Resume this recovery?" : "Start this recovery?"
        );
    }
}
