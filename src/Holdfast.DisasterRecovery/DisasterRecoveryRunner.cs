using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;

namespace Holdfast.DisasterRecovery;

/// <summary>Plans, runs, resumes and cancels recoveries. The command and the job both use it.</summary>
internal sealed class DisasterRecoveryRunner(DisasterRecoveryContext context, JournalStore journals)
{
    /// <summary>The flag that makes a scenario a drill, which is never resumed.</summary>
    public const string DrillOption = "drill";

    /// <summary>The parameter that counts this machine's earlier runs of the same plan.</summary>
    private const string RepeatsKey = "repeats";

    /// <summary>Returns the plan of the unfinished recovery, or else a new one. It changes nothing.</summary>
    /// <exception cref="HoldfastException">Code <c>recover.unfinished</c> if another recovery is unfinished.</exception>
    public async Task<RecoveryPlan> PlanAsync(
        IDisasterScenario scenario,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        ValidateOptions(scenario.Info, options);
        RecoveryKeyOption.Load(context, options);
        if (!options.ContainsKey(DrillOption) && journals.ReadCurrent() is { } journal)
        {
            if (!Resumes(journal, scenario, options))
                throw Unfinished(journal);
            RecoveryKeyOption.RequireFor(journal.Plan, context.RecoveryKeys);
            return journal.PlanToResume();
        }

        var plan = await scenario.PlanAsync(context, options, cancellationToken);
        var stored = (await context.SnapshotsAsync(cancellationToken)).ToLookup(one => one.LastingId, one => one.Id);
        plan = plan with
        {
            Snapshots = [.. plan.Snapshots.Select(one => one with { ListedId = stored[one.Id].FirstOrDefault() })],
        };
        return plan.Blockers.Count > 0
            ? plan
            : (options.ContainsKey(DrillOption) ? plan : CountRepeats(plan)) with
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
            WarnOfPendingSteps(scenario, journals.ReadCurrent()!.Plan);
            context.Warn($"The recovery is unfinished. Resume it with: {PlanText.CommandOf(journal)}");
            throw;
        }
        catch (HoldfastException error)
            when (error.Code == SnapshotReader.DamagedCode
                && !HasBegun(journals.ReadCurrent()!.Plan)
                && journal.Plan.Steps[0].Id == SnapshotReadStep.Id
            )
        {
            await CloseAsync(journal with { Error = error.Message }, context.Warn, cancellationToken);
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"{error.Message} Nothing was changed.",
                error.Hint,
                error
            );
        }
        catch (HoldfastException error) when (CancelsOn(error, scenario, journals.ReadCurrent()!.Plan))
        {
            var failed = journals.ReadCurrent()! with { Error = error.Message };
            var state = await CancelAsync(scenario, failed, cancellationToken);
            throw new HoldfastException(error.Kind, error.Code, $"{error.Message} {state}", error.Hint, error);
        }
        catch (HoldfastException error)
        {
            journals.Save(journal = journals.ReadCurrent()! with { Error = error.Message });
            WarnOfPendingSteps(scenario, journal.Plan);
            var next =
                error.Code == "recover.superseded"
                    ? "It cannot be resumed. Give it up with 'holdfast recover cancel'."
                    : "Run the same command again to resume, or 'holdfast recover cancel'.";
            if (journal.Undo is { } undo)
                next += $" To undo the recovery, cancel it and run: {undo}";
            throw new HoldfastException(
                error.Kind,
                error.Code,
                error.Message,
                $"{error.Hint} {next}".TrimStart(),
                error
            );
        }

        return await CloseAsync(journal, context.Warn, cancellationToken);
    }

    /// <summary>Whether a step that may change something is done.</summary>
    public static bool HasBegun(RecoveryPlan plan) =>
        plan.Steps.Any(step => step.Done && step.Id != SnapshotReadStep.Id);

    /// <summary>Gives up the unfinished recovery. The caller holds the journal's lock.</summary>
    /// <returns>The state that it leaves, with every pin that stays.</returns>
    public async Task<string> CancelAsync(
        IDisasterScenario scenario,
        DisasterRecoveryJournal journal,
        CancellationToken cancellationToken
    )
    {
        if (File.Exists(journal.Options.GetValueOrDefault(RecoveryKeyOption.Name)))
            RecoveryKeyOption.Load(context, journal.Options);
        List<string> state = [await scenario.CancelAsync(context, journal.Plan, cancellationToken)];
        await CloseAsync(journal, state.Add, cancellationToken);
        return string.Join(' ', [.. state, journal.UndoHint()]).Trim();
    }

    private static bool CancelsOn(HoldfastException error, IDisasterScenario scenario, RecoveryPlan plan) =>
        plan.Steps.FirstOrDefault(step => !step.Done) is { } failed
        && scenario.StepsOf(plan).Any(step => step.Id == failed.Id && step.FinalErrors.Contains(error.Code));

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

    private static RecoveryPlan WithoutRepeats(RecoveryPlan plan) =>
        plan with
        {
            Parameters = plan.Parameters.Where(pair => pair.Key != RepeatsKey).ToDictionary(),
        };

    /// <summary>Gives a plan that has run here before a new fingerprint, so that one confirmation serves only once.</summary>
    private RecoveryPlan CountRepeats(RecoveryPlan plan)
    {
        var repeats = journals
            .ListPast(context.Warn)
            .Count(past => WithoutRepeats(past.Plan).Fingerprint == plan.Fingerprint);
        return repeats == 0
            ? plan
            : plan with
            {
                Parameters = new Dictionary<string, string>(plan.Parameters)
                {
                    [RepeatsKey] = repeats.ToString(CultureInfo.InvariantCulture),
                },
            };
    }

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
        && ChoicesIn(journal.Options).SetEquals(ChoicesIn(options));

    // The key may be in another file each time.
    private static HashSet<KeyValuePair<string, string>> ChoicesIn(IReadOnlyDictionary<string, string> options) =>
        [.. options.Where(option => option.Key != RecoveryKeyOption.Name)];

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
            await CloseAsync(killed, context.Warn, cancellationToken);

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
            journal = await CloseAsync(journal, context.Warn, CancellationToken.None);
        }

        return journal;
    }

    private async Task<DisasterRecoveryJournal> RunStepsAsync(
        IDisasterScenario scenario,
        DisasterRecoveryJournal journal,
        CancellationToken cancellationToken
    )
    {
        await new RecoveryPins(context).AddAsync(journal, cancellationToken);
        var plan = journal.Plan;
        var steps = scenario.StepsOf(plan).ToDictionary(step => step.Id);
        foreach (var (index, step) in plan.Steps.Index().Where(entry => !entry.Item.Done))
        {
            context.Say($"[{index + 1}/{plan.Steps.Count}] {step.Description}");
            await Retry.StepAsync(context, steps[step.Id], cancellationToken);
            if (steps[step.Id].FindUndoAsync is { } find && await find(context, cancellationToken) is { } undo)
            {
                journal = journal with { Undo = journal.Undo is null ? undo : $"{journal.Undo} && {undo}" };
                context.Say($"  {journal.UndoHint()}");
            }

            journals.Save(journal = journal.WithDone(step.Id));
        }

        return journal;
    }

    private void WarnOfPendingSteps(IDisasterScenario scenario, RecoveryPlan plan)
    {
        if (!HasBegun(plan))
            return;
        var pending = plan.Steps.Where(step => !step.Done).Select(step => step.Id);
        foreach (var step in scenario.StepsOf(plan).IntersectBy(pending, step => step.Id))
        {
            if (step.WarningIfPending is { } warning)
                context.Warn(warning);
        }
    }

    /// <param name="report">Receives a sentence for each pin that stays.</param>
    private async Task<DisasterRecoveryJournal> CloseAsync(
        DisasterRecoveryJournal journal,
        Action<string> report,
        CancellationToken cancellationToken
    )
    {
        foreach (var pin in await new RecoveryPins(context).RemoveAsync(journal, cancellationToken))
            report(pin);
        journal = journal with { Ended = context.Time.GetUtcNow() };
        journals.Close(journal);
        return journal;
    }
}
