using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary>Adds what all scenarios share: <c>--as-of</c>, recovery keys, each snapshot's consistency, and skipped manifests.</summary>
internal sealed class SelectingScenario(IDisasterScenario inner) : IDisasterScenario
{
    public ScenarioInfo Info { get; } =
        inner.Info with
        {
            Options =
            [
                .. inner.Info.Options.UnionBy([AsOfOption.Definition, RecoveryKeyOption.Definition], one => one.Name),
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
        if (context.AsOf is not null && options.GetValueOrDefault("snapshot") is not (null or "latest"))
            throw ScenarioErrors.InvalidOption(AsOfOption.Name, "cannot be combined with --snapshot ID.");
        var plan = RecoveryKeyOption.AddTo(
            await inner.PlanAsync(context, options, cancellationToken),
            context.RecoveryKeys
        );

        // A repaired snapshot shares its original's lasting ID and consistency. A VM in a snapshot has its own.
        var stored = (await context.SnapshotsAsync(cancellationToken)).ToLookup(one => one.LastingId);
        var used = plan.Snapshots.Select(one => (Planned: one, Stored: stored[one.Id].First())).ToList();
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
