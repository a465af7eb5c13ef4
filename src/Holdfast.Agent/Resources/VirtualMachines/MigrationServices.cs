using Holdfast.Agent.Events;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>What live migrations need from their node.</summary>
internal sealed record MigrationServices
{
    public required NodeName Node { get; init; }

    public required ClusterFeed Feed { get; init; }

    public required ClusterRegistry Registry { get; init; }

    public required EventJournal Journal { get; init; }

    public required TimeProvider Time { get; init; }

    public required GuestBackups Backups { get; init; }

    /// <summary>Gets the node's certificates; null with the embedded store, which has no other nodes.</summary>
    public required NodeKeys? Keys { get; init; }

    /// <summary>Gets what returns the node's incarnation, or null while it may not act on the view.</summary>
    public required Func<ClusterView, long?> IncarnationFor { get; init; }

    public required Func<RoleSpec, ResourceSpec, Warrant, ResourceContext> CreateContext { get; init; }

    /// <summary>Gets how long a guest may be paused before its migration is given up.</summary>
    public TimeSpan SwitchoverLimit { get; init; } = TimeSpan.FromSeconds(10);
}
