using System.Security.Cryptography;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Locks;

namespace Holdfast.DisasterRecovery;

/// <summary>Plans, runs, resumes and cancels recoveries. The command and the job both use it.</summary>
internal sealed class DisasterRecoveryRunner(DisasterRecoveryContext context, JournalStore journals)
{
    /// <summary>The flag that makes a scenario a drill, which is never resumed.</summary>
    public const string DrillOption = "drill";

    /// <summary>Returns the plan of the unfinished recovery, or else a new one. It changes nothing.</summary>
    /// <exception cref="HoldfastException">Code <c>recover.unfinished</c> if another recovery is unfinished.</exception>
    public async Task<RecoveryPlan> PlanAsync(
        IDisasterScenario scenario,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        ValidateOptions(scenario.Info, options);
        if (!options.ContainsKey(DrillOption) && journals.ReadCurrent() is { } journal)
            return Resumes(journal, scenario, options) ? journal.PlanToResume() : throw Unfinished(journal);

        var plan = await scenario.PlanAsync(context, options, cancellationToken);
        var stored = (await context.SnapshotsAsync(cancellationToken)).ToLookup(one => one.LastingId, one => one.Id);
        plan = plan with
        {
            Snapshots = [.. plan.Snapshots.Select(one => one with { ListedId = stored[one.Id].FirstOrDefault() })],
        };
        return plan.Blockers.Count > 0
            ? plan
            : plan with
            {
                Steps = [.. scenario.StepsOf(plan).Select(step => new RecoveryPlanStep(step.Id, step.Description))],
            };
    }

    /// <param name="confirm">Receives the plan before any change, and throws to refuse it.</param>
    /// <param name="id">The ID for a new recovery; random by default.</param>
    public async Task<DisasterRecoveryJournal> RunAsync(
        IDisasterScenario scenario,
        IReadOnlyDictionary<string, string> options,
        Action<RecoveryPlan> confirm,
        string? id,
        CancellationToken cancellationToken
    )
    {
        if (options.ContainsKey(DrillOption))
            return await new DisasterRecoveryRunner(context, journals.Drills).DrillAsync(
                scenario,
                options,
                confirm,
                cancellationToken
            );
        using var exclusive = journals.Lock();
        var plan = await PlanAsync(scenario, options, cancellationToken);
        confirm(plan);
        plan.RequireUnblocked();

        id ??= NewId();
        var journal = journals.ReadCurrent()
            ?? new(id, context.Time.GetUtcNow(), options, context.VaultLocation, plan)
            {
                VaultName = context.VaultName,
            };
        using var running = await journals.MarkRunningAsync(context.Time, cancellationToken);
        journals.Save(journal);
        try
        {
            journal = await RunStepsAsync(scenario, journal, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            context.Warn($"The recovery is unfinished. Resume it with: {PlanText.CommandOf(journal)}");
            throw;
        }
        catch (HoldfastException error)
        {
            journals.Save(journals.ReadCurrent()! with { Error = error.Message });
            var next =
                error.Code == "recover.superseded"
                    ? "It cannot be resumed. Give it up with 'holdfast recover cancel'."
                    : "Run the same command again to resume, or 'holdfast recover cancel'.";
            throw new HoldfastException(
                error.Kind,
                error.Code,
                error.Message,
                $"{error.Hint} {next}".TrimStart(),
                error
            );
        }

        return await CloseAsync(journal, cancellationToken);
    }

    /// <summary>Gives up the unfinished recovery. The caller holds the journal's lock.</summary>
    /// <returns>The state that it leaves.</returns>
    public async Task<string> CancelAsync(
        IDisasterScenario scenario,
        DisasterRecoveryJournal journal,
        CancellationToken cancellationToken
    )
    {
        var state = await scenario.CancelAsync(context, journal.Plan, cancellationToken);
        await CloseAsync(journal, cancellationToken);
        return state;
    }

    private static string NewId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    private static void ValidateOptions(ScenarioInfo info, IReadOnlyDictionary<string, string> options)
    {
        if (options.Keys.FirstOrDefault(name => info.Options.All(option => option.Name != name)) is { } unknown)
            throw Invalid($"Scenario {info.Name} has no option '{unknown}'.");
        foreach (var option in info.Options)
        {
            var value = options.GetValueOrDefault(option.Name);
            if (value is "" || (value is null && option.Required))
                throw Invalid($"{option.Name}: needs a value.");
            if (option.Placeholder is null && value is not (null or "true"))
                throw Invalid($"{option.Name}: must be true or omitted.");
        }

        HoldfastException Invalid(string message) =>
            new(ErrorKind.Invalid, "recover.option", message, $"See 'holdfast recover {info.Name} --help'.");
    }

    private static HoldfastException Unfinished(DisasterRecoveryJournal journal) =>
        new(
            ErrorKind.Conflict,
            "recover.unfinished",
            $"Another recovery is unfinished on this machine: {journal.Plan.Title}.",
            $"Resume it with '{PlanText.CommandOf(journal)}', or give it up with 'holdfast recover cancel'."
        );

    private bool Resumes(
        DisasterRecoveryJournal journal,
        IDisasterScenario scenario,
        IReadOnlyDictionary<string, string> options
    ) =>
        journal.Plan.Scenario == scenario.Info.Name
        && journal.Vault == context.VaultLocation
        && (
            context.ClusterChoice is not { } cluster
            || cluster == journal.Plan.Cluster
            || cluster == journal.Plan.ClusterId
        )
        && journal.Options.Count == options.Count
        && !journal.Options.Except(options).Any();

    private async Task<DisasterRecoveryJournal> DrillAsync(
        IDisasterScenario scenario,
        IReadOnlyDictionary<string, string> options,
        Action<RecoveryPlan> confirm,
        CancellationToken cancellationToken
    )
    {
        using var exclusive = journals.Lock();
        var plan = await PlanAsync(scenario, options, cancellationToken);
        confirm(plan);
        plan.RequireUnblocked();
        if (journals.ReadCurrent() is { } killed)
            await CloseAsync(killed, cancellationToken);

        var journal = new DisasterRecoveryJournal(
            NewId(),
            context.Time.GetUtcNow(),
            options,
            context.VaultLocation,
            plan
        );
        journals.Save(journal);
        try
        {
            journal = await RunStepsAsync(scenario, journal, cancellationToken);
        }
        finally
        {
            journal = await CloseAsync(journal, CancellationToken.None);
        }

        return journal;
    }

    private async Task<DisasterRecoveryJournal> RunStepsAsync(
        IDisasterScenario scenario,
        DisasterRecoveryJournal journal,
        CancellationToken cancellationToken
    )
    {
        await PinAsync(journal, cancellationToken);
        var plan = journal.Plan;
        var steps = scenario.StepsOf(plan).ToDictionary(step => step.Id);
        foreach (var (index, step) in plan.Steps.Index().Where(entry => !entry.Item.Done))
        {
            context.Say($"[{index + 1}/{plan.Steps.Count}] {step.Description}");
            await Retry.StepAsync(context, steps[step.Id], cancellationToken);
            journals.Save(journal = journal.WithDone(step.Id));
        }

        return journal;
    }

    private async Task PinAsync(DisasterRecoveryJournal journal, CancellationToken cancellationToken)
    {
        if (journal.Plan.Snapshots.Count == 0)
            return;
        var holder = $"'holdfast recover {journal.Plan.Scenario}' on {Environment.MachineName}";
        var pin = new SnapshotPin(journal.Id, holder, journal.Started, [.. journal.Plan.Snapshots.Select(s => s.Id)]);
        try
        {
            await SnapshotPins.EnsureAsync(context.Vault, pin, cancellationToken);
        }
        catch (HoldfastException refused) when (VaultWarnings.ForMissingLock(refused) is { } warning)
        {
            context.Warn(warning);
        }
    }

    private async Task<DisasterRecoveryJournal> CloseAsync(
        DisasterRecoveryJournal journal,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await SnapshotPins.RemoveAsync(context.Vault, journal.Id, cancellationToken);
        }
        catch (HoldfastException error)
        {
            context.Warn($"{error.Message} The snapshots stay pinned; run 'holdfast vault unpin {journal.Id}'.");
        }

        journal = journal with { Ended = context.Time.GetUtcNow() };
        journals.Close(journal);
        return journal;
    }
}
