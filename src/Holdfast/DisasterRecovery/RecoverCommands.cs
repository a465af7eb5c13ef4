using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover</c></summary>
internal static class RecoverCommands
{
    public static VerbGroup Create()
    {
        var group = new VerbGroup(
            "recover",
            "Rebuild lost nodes or storage from a vault; for files, see 'restore'. Each scenario shows its plan first.",
            "holdfast recover volume db --vault /srv/vault --dry-run",
            "holdfast recover runbook --vault /srv/vault"
        );
        foreach (var scenario in DisasterScenarios.All)
            group.Add(new ScenarioCommand(scenario).Create());
        group.Add(ProtectCommand.Create());
        group.Add(RecoveryKeyCommands.Create());
        group.Add(RunbookCommand.Create());
        group.Add(MediaCommands.Media());
        group.Add(MediaCommands.CopyDisk());
        group.Add(Status());
        group.Add(Cancel());
        group.Add(ReleaseCommand.Create());
        group.Add(StandInBackupCommand.Create());
        group.Add(VmFilesCommand.Create());
        group.Add(DrillCommand.Create());
        group.Add(ConsoleQueries.Scenarios());
        group.Add(ConsoleQueries.Plan());
        group.Add(ConsoleQueries.Unfinished());
        return group;
    }

    private static Verb Status()
    {
        var directory = RecoverOptions.JournalDirectory();
        return new Verb("status", "Show the unfinished recovery on this machine.", "holdfast recover status")
        {
            directory,
        }.Does(
            (run, _) =>
            {
                var journals = RecoverOptions.Journals(run, directory);
                if (journals.ReadCurrent() is { } journal)
                    run.Report.Result(journal, DisasterDocumentJson.Default.DisasterRecoveryJournal, _ =>
                        Write(run, journal, journals.IsRunning())
                    );
                else if (run.Json)
                    run.Report.JsonText("null");
                else
                    run.Report.Line("No recovery is unfinished on this machine.");
                return Task.CompletedTask;
            }
        );
    }

    private static void Write(Invocation run, DisasterRecoveryJournal journal, bool isRunning)
    {
        foreach (var line in PlanText.Lines(journal.Plan, run.Surroundings.Time.GetUtcNow()))
            run.Report.Line(line);
        run.Report.Line($"Started: {Phrases.Instant(journal.Started)}");
        if (journal.Error is { } error)
            run.Report.Line($"Last error: {error}");
        if (journal.Undo is { } undo)
            run.Report.Line($"To undo it, cancel it and run: {undo}");
        run.Report.Line(isRunning ? "It is running." : $"It is not running. Resume it: {PlanText.CommandOf(journal)}");
    }

    private static Verb Cancel()
    {
        var (shared, directory, yes) = (new RecoverOptions(), RecoverOptions.JournalDirectory(), Confirmation.Option());
        var verb = new Verb(
            "cancel",
            "Give up the unfinished recovery on this machine and unpin its snapshots. Only a rewind is undone.",
            "holdfast recover cancel --vault /srv/vault"
        )
        {
            directory,
            yes,
        };
        return shared
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var journals = RecoverOptions.Journals(run, directory);
                    if (run.IsDryRun)
                    {
                        // Locking creates the directory, so it comes second here.
                        var plan = journals.RequireCurrent().Plan;
                        journals.Lock().Dispose();
                        DryRun.Show(
                            run,
                            $"Would give up this recovery and unpin its snapshots: {plan.Title}.",
                            plan.CancelEffect
                                ?? $"{plan.Steps.Count(step => step.Done)} of its {plan.Steps.Count} steps are done "
                                    + "and would not be undone."
                        );
                        return;
                    }

                    using var exclusive = journals.Lock();
                    var journal = journals.RequireCurrent();
                    Confirmation.Ask(
                        run,
                        yes,
                        $"{journal.Plan.CancelEffect} {journal.Plan.Title}: give up this recovery?".TrimStart()
                    );
                    shared.DefaultToVaultOf(journal);
                    await shared.UseAsync(run, CancelAsync, stop);

                    async Task CancelAsync(DisasterRecoveryContext context)
                    {
                        var scenario = DisasterScenarios.Require(journal.Plan.Scenario);
                        var state = await new DisasterRecoveryRunner(context, journals).CancelAsync(
                            scenario,
                            journal,
                            stop
                        );
                        run.Report.Result(new Done($"The recovery was cancelled. {state}"), done =>
                            run.Report.Line(done.Message)
                        );
                    }
                }
            );
    }
}
