using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>The product's steps for a given plan, with a crash point between each step and its journal entry.</summary>
internal sealed class PlannedScenario(RecoveryPlan planned, FakeCluster cluster, CrashInjector crashes)
    : IDisasterScenario
{
    public ScenarioInfo Info => new(planned.Scenario, "", "", []);

    public IReadOnlyList<string> Examples => [];

    public Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    ) => Task.FromResult(planned);

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan)
    {
        IEnumerable<ScenarioStep> steps = plan.Scenario switch
        {
            VolumeScenario.Name => new VolumeSteps(plan).All,
            StoragePlanner.Scenario => new StorageSteps(plan).All(),
            FailbackPlanner.Scenario => new FailbackSteps(plan, cluster.Repaired).All(),
            NodesPlanner.Scenario => new GuestSteps(plan, cluster.Nodes).Replace(),
            _ => new SiteSteps(plan, cluster.Nodes).All(),
        };
        return [.. steps.Select(step => step with { RunAsync = (context, stop) => RunAsync(step, context, stop) })];
    }

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) =>
        plan.Scenario switch
        {
            VolumeScenario.Name => new VolumeSteps(plan).CancelAsync(context, cancellationToken),
            StoragePlanner.Scenario => new StorageSteps(plan).CancelAsync(context, cancellationToken),
            FailbackPlanner.Scenario => new FailbackSteps(plan, cluster.Repaired).CancelAsync(
                context,
                cancellationToken
            ),
            _ => new GuestSteps(plan, cluster.Nodes).CancelAsync(context, cancellationToken),
        };

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) => [];

    private async Task RunAsync(ScenarioStep step, DisasterRecoveryContext context, CancellationToken stop)
    {
        await step.RunAsync(context, stop);
        crashes.Reach(step.Id);
    }
}
