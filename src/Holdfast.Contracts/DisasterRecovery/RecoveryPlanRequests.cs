namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>Selects a recovery, to plan or to start it.</summary>
/// <param name="Vault">The name of a registered vault.</param>
/// <param name="Options">The scenario's options by name. A flag has the value <c>true</c>.</param>
/// <param name="Node">The node that runs it and keeps its journal. The default is one that can reach the vault.</param>
/// <param name="Cluster">The name or ID of the cluster to recover, if the vault holds manifests of several.</param>
/// <param name="Fingerprint">That of the plan that the user confirmed. Required to start.</param>
public sealed record DisasterRecoveryRequest(
    string Scenario,
    string Vault,
    IReadOnlyDictionary<string, string>? Options = null,
    string? Node = null,
    string? Cluster = null,
    string? Fingerprint = null
);

/// <param name="Node">The node that made the plan. Start the recovery on the same one.</param>
public sealed record PlannedRecovery(RecoveryPlan Plan, string Node);

/// <param name="Operation">The run's ID in the history.</param>
public sealed record DisasterRecoveryStarted(string Operation, string Job, string Message);

/// <summary>A recovery that a node has begun, and neither completed nor given up.</summary>
/// <param name="Running">False if it was interrupted or has failed.</param>
/// <param name="Error">The error that ended its last run.</param>
/// <param name="Vault">The name of its vault, or the location if that is not registered.</param>
/// <param name="Options">The options that resume it.</param>
public sealed record UnfinishedRecovery(
    string Id,
    DateTimeOffset Started,
    bool Running,
    string? Error,
    string Vault,
    IReadOnlyDictionary<string, string> Options,
    RecoveryPlan Plan
)
{
    /// <summary>Gets the node that keeps its journal.</summary>
    public string Node { get; init; } = "";
}

/// <param name="Warnings">One sentence for each node that could not be asked.</param>
public sealed record UnfinishedRecoveryList(
    IReadOnlyList<UnfinishedRecovery> Recoveries,
    IReadOnlyList<string> Warnings
);

/// <param name="Node">The node that keeps the recovery's journal.</param>
/// <param name="Id">The ID of the unfinished recovery.</param>
public sealed record CancelDisasterRecoveryRequest(string Node, string Id);

/// <summary>Asks whether a node can open a vault and find a snapshot in it.</summary>
public sealed record FindSnapshotRequest(string Vault, string PasswordFile, string Snapshot);
