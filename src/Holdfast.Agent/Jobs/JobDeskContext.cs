using System.Collections.Immutable;
using Holdfast.Agent.Events;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Jobs;

/// <summary>What all jobs of a node share.</summary>
/// <param name="Worker">The program whose command <c>worker</c> they are run by.</param>
/// <param name="Logins">What finds the logins for the servers of vaults; null where there are none.</param>
internal sealed record JobDeskContext(JobRegistry Jobs, ClusterFeed Feed, ILeash Leash, JobSpool Spool, JobFiles Files, string LogDirectory, string Worker, EventJournal Journal, TimeProvider Time,
    Func<IEnumerable<string>, CancellationToken, Task<ImmutableSortedDictionary<string, VaultLogin>>>? Logins = null)
{
    /// <summary>Gets the disks that are being unmounted here.</summary>
    public LeavingDisks Leaving { get; } = new();

    /// <summary>Gets what says why this machine's clock cannot be trusted; it returns null when it can.</summary>
    public Func<string?> ClockDoubt { get; init; } = () => null;

    /// <inheritdoc cref="Contracts.Helpers.Jobs.WorkerAssignment.KeepsTrash"/>
    public Func<bool> KeepsTrash { get; init; } = () => false;

    /// <summary>Gets what reserves a role's disks for a backup's freeze; null where nothing can be frozen.</summary>
    public Func<RoleName, CancellationToken, Task<BackupFreeze>>? BeginFreeze { get; init; }
}
