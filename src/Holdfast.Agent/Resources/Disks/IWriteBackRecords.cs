using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Records the attempts of a write-back in the cluster store. Its methods wait through a store outage.</summary>
internal interface IWriteBackRecords
{
    string? ClusterId { get; }

    /// <summary>The role's write-back, as this node last saw it.</summary>
    WriteBack? Find(RoleName role);

    /// <summary>Returns the number of a new attempt once it is stored; null if this order must not be written.</summary>
    Task<int?> BeginAttemptAsync(RoleName role, WriteBackOrder order, CancellationToken cancellationToken);

    Task EndPreparationAsync(RoleName role, int attempt, SafetyCopy? copy, CancellationToken cancellationToken);

    Task EndAttemptAsync(RoleName role, int attempt, string? error, CancellationToken cancellationToken);
}
