using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary>One kind of disaster and the way back from it. See the README of this directory.</summary>
internal interface IDisasterScenario
{
    ScenarioInfo Info { get; }

    /// <summary>Gets complete command lines for the help.</summary>
    IReadOnlyList<string> Examples { get; }

    /// <summary>Gathers facts and calls a pure planner. It changes nothing. The runner fills in the plan's steps.</summary>
    /// <param name="options">The values of <see cref="ScenarioInfo.Options"/> that were given, by name.</param>
    Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    );

    /// <summary>The steps of a plan without blockers, in order. They depend on nothing but the plan.</summary>
    IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan);

    /// <summary>Leaves an unfinished recovery in a safe state, and returns sentences that describe that state.</summary>
    Task<string> CancelAsync(DisasterRecoveryContext context, RecoveryPlan plan, CancellationToken cancellationToken);

    /// <summary>This scenario's section of a cluster's runbook, as lines of Markdown without a heading.</summary>
    /// <param name="snapshots">Those that the cluster's selector accepts, newest first.</param>
    IEnumerable<string> RunbookSection(StoredManifest manifest, IReadOnlyList<Snapshot> snapshots, RunbookVault vault);
}

/// <summary>A step of a recovery. It must be idempotent: after an interruption, it runs again from its start.</summary>
/// <param name="Id">Unique within the plan, and the same in later versions.</param>
/// <param name="Description">An imperative phrase, such as <c>Stop role db</c>.</param>
internal sealed record ScenarioStep(
    string Id,
    string Description,
    Func<DisasterRecoveryContext, CancellationToken, Task> RunAsync
)
{
    /// <summary>Gets what returns the command that undoes the recovery, or null, once the step has run.</summary>
    public Func<DisasterRecoveryContext, CancellationToken, Task<string?>>? FindUndoAsync { get; init; }

    /// <summary>Gets a warning for a recovery that has begun and that stops before this step is done.</summary>
    public string? WarningIfPending { get; init; }

    /// <summary>Gets the codes of the errors that a resume cannot mend. They cancel the recovery.</summary>
    public IReadOnlyList<string> FinalErrors { get; init; } = [];
}
