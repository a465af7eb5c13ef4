using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>What the plan of a rewind is made from.</summary>
internal sealed record RewindFacts(
    ClusterLayout Cluster,
    RoleDatabase Database,
    RoleSpec Role,
    RoleSummary State,
    DateTimeOffset Target,
    DateTimeOffset Now
)
{
    /// <summary>Gets the job that saves the log into the vault of the recovery; null if there is none.</summary>
    public StandaloneJob? LogJob { get; init; }

    /// <summary>Gets the dry run of the restore; null if there is a <see cref="Refusal"/>.</summary>
    public RestoredDatabase? Restore { get; init; }

    /// <summary>Gets why the vault cannot restore the target.</summary>
    public string? Refusal { get; init; }

    /// <summary>Gets why the vault's log does not reach the target yet; null if it does.</summary>
    public string? Shortfall { get; init; }

    /// <summary>Gets the times of the recoveries of this database since the base backup, oldest first.</summary>
    public IReadOnlyList<DateTimeOffset> Recoveries { get; init; } = [];

    /// <summary>Gets the time up to which the log job is known to have saved every commit.</summary>
    public DateTimeOffset? SavedUntil { get; init; }

    /// <summary>Gets the end of each base backup in the vault.</summary>
    public IReadOnlyList<DateTimeOffset> BaseTimes { get; init; } = [];

    /// <summary>Gets the data directory as its node sees it; null while the role is not online.</summary>
    public PathFacts? Data { get; init; }

    public bool AcceptsStatements { get; init; }

    /// <summary>Gets the names of all jobs in the cluster.</summary>
    public IReadOnlyList<string> Jobs { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];
}
