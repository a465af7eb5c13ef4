using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary>
/// Adds what all scenarios share: the options that select snapshots, recovery keys, and their warnings.
/// </summary>
internal sealed class SelectingScenario(IDisasterScenario inner) : IDisasterScenario
{
    public ScenarioInfo Info { get; } =
        inner.Info with
        {
            Options =
            [
                .. inner.Info.Options.UnionBy(
                    [AsOfOption.Definition, SuspectOption.Definition, RecoveryKeyOption.Definition],
                    one => one.Name
                ),
            ],
        };

    public IReadOnlyList<string> Examples => inner.Examples;

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        context.AsOf = AsOfOption.Parse(options.GetValueOrDefault(AsOfOption.Name), context.Time);
        context.Suspect = SuspectOption.Parse(options.GetValueOrDefault(SuspectOption.Name));
        var isNamed = options.GetValueOrDefault("snapshot") is not (null or "latest");
        if (isNamed && (context.AsOf is not null || context.Suspect is not null))
            throw ScenarioErrors.InvalidOption(
                context.AsOf is null ? SuspectOption.Name : AsOfOption.Name,
                "cannot be combined with --snapshot ID."
            );

        // The selectors need the list.
        var stored = (await context.SnapshotsAsync(cancellationToken)).ToLookup(one => one.LastingId);
        var plan = RecoveryKeyOption.AddTo(
            await inner.PlanAsync(context, options, cancellationToken),
            context.RecoveryKeys
        );

        // A repaired snapshot shares its original's lasting ID and consistency. A VM in a snapshot has its own.
        var used = plan.Snapshots.Select(one => (Planned: one, Stored: stored[one.Id].First())).ToList();
        plan = SuspectOption.Check(
            plan,
            used.Select(one => (one.Planned.Item, one.Stored)),
            context.SelectorForAny().WithForksIn(used.Select(one => one.Stored)),
            isNamed
                || context.Suspect == SuspectOption.Newest
                || options.ContainsKey(DisasterRecoveryRunner.DrillOption)
        );
        var live = used.Where(one => one.Planned.Consistency is null or "live")
            .GroupBy(one => one.Stored, one => one.Planned.Item)
            .Select(items => SnapshotSelector.ConsistencyWarning(items.Key, string.Join(", ", items)))
            .OfType<string>();
        string[] unused =
            context.AsOf is not null && plan is { Snapshots: [], Blockers: [] }
                ? ["--as-of has no effect: this recovery copies the current data, and reads no snapshot."]
                : [];
        return plan with
        {
            Snapshots =
            [
                .. used.Select(one =>
                    one.Planned with
                    {
                        Consistency = one.Planned.Consistency ?? one.Stored.Facts.Consistency.ToName(),
                    }
                ),
            ],
            Warnings = [.. context.Manifests.Warnings, .. plan.Warnings, .. live, .. unused],
        };
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) => inner.StepsOf(plan);

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) => inner.CancelAsync(context, plan, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) => inner.RunbookSection(manifest, snapshots, vault);
}
