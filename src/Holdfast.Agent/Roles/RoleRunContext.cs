using Holdfast.Agent.Events;
using Holdfast.Agent.Logs;
using Holdfast.Agent.Probes;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Roles;

/// <summary>What every run on this node shares.</summary>
internal sealed record RoleRunContext(
    NodeName Node,
    ILeash Leash,
    IPeers Peers,
    ProbeRunner Probes,
    string LogDirectory,
    INodeClock Clock,
    TimeProvider Time,
    EventJournal Journal,
    ILogger Logger,
    IJobDesk? Jobs = null,
    string RunDirectory = "/run/holdfast",
    Rehearsals.DiskFreezes? Freezes = null
)
{
    /// <summary>Gets whether the node's roles may have been suspended at any time since an instant.</summary>
    public Func<ClockReading, bool> WasSuspendedSince { get; init; } = _ => false;

    /// <summary>Gets what finds the saved logins of vault servers.</summary>
    public FindVaultLogins? Logins { get; init; }

    /// <summary>Gets what decrypts the secrets of environment variables.</summary>
    public OpenSecret? Secrets { get; init; }

    /// <summary>Gets where the output of commands is logged; null discards it.</summary>
    public LogKeeper? Logs { get; init; }

    /// <summary>Gets what runs the members of replicated databases.</summary>
    public IDatabaseMembers? Databases { get; init; }

    /// <inheritdoc cref="ResourceContext.IsVolumeInUse"/>
    public Func<RoleName, bool> IsVolumeInUse { get; init; } = _ => false;

    /// <summary>Gets what this node's mount of a shared volume last reported, if anything.</summary>
    public Func<RoleName, MountReport?> MountReportOf { get; init; } = _ => null;

    /// <summary>Gets where write-backs are recorded.</summary>
    public IWriteBackRecords? WriteBacks { get; init; }

    /// <summary>Gets where devices are claimed.</summary>
    public DeviceClaims? DeviceClaims { get; init; }

    /// <summary>Gets this node's copies of replicated disks.</summary>
    public LocalReplicas? Replicas { get; init; }

    /// <summary>Gets what verifies and records the data of resources.</summary>
    public DataGuard? DataGuard { get; init; }

    /// <summary>Gets this node's live migrations.</summary>
    public LiveMigrations? Migrations { get; init; }
}
