using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Volumes;

/// <summary>
/// A shared volume is planned as its role, which attaches the disk, and one instance <c>volume@node</c> for each
/// member, which mounts it there (ADR 86).
/// </summary>
public static class VolumeRoles
{
    /// <summary>The rule by which a role waits for a volume that is on its way, so that nobody needs to act.</summary>
    public const string StartingRule = "shared-volume-starting";

    /// <summary>The roles that are shared volumes, except those being deleted.</summary>
    public static IEnumerable<RoleSpec> Volumes(this ClusterView view) =>
        view.Roles.Values.Select(role => role.Value).Where(role => role is { Volume: not null, Deleting: false });

    /// <summary>The roles that list a volume in <c>shared-volumes</c>.</summary>
    public static IEnumerable<RoleSpec> DependentsOf(this ClusterView view, RoleName volume) =>
        view.Roles.Values.Select(role => role.Value).Where(role => role.SharedVolumes.Contains(volume));

    /// <summary>The placements of dependent roles and their instances, on nodes that hold their lease.</summary>
    public static IEnumerable<Placement> RunningDependentsOf(this ClusterView view, RoleName volume)
    {
        var dependents = view.DependentsOf(volume).Select(role => role.Name).ToHashSet();
        return dependents.Count == 0
            ? []
            : view
                .Placements.Values.Select(placement => placement.Value)
                .Where(placement =>
                    dependents.Contains(placement.Role.Role) && view.LiveOwnerOf(placement.Role) is not null
                );
    }

    /// <summary>The placements of a volume's mounts, on nodes that hold their lease.</summary>
    public static IEnumerable<Placement> RunningMountsOf(this ClusterView view, RoleName volume) =>
        from node in view.Nodes.Keys
        let mount = volume.On(node)
        where view.LiveOwnerOf(mount) is not null
        select view.PlacementOf(mount)!;

    /// <summary>The placement that attaches a volume; null while it has no owner with a lease.</summary>
    public static Placement? AttachmentOf(this ClusterView view, RoleName volume) =>
        view.LiveOwnerOf(volume) is null ? null : view.PlacementOf(volume);

    /// <summary>Whether a volume, or its mount <c>volume@node</c>, is assigned and reported as fully online.</summary>
    public static bool IsServing(this ClusterView view, RoleName name) =>
        view.CurrentStatusOf(name) is { State: OnlineState.Online, GivenUp: false } status
        && status.Resources.All(resource => resource.State == OnlineState.Online);

    /// <summary>Why a role cannot start on a node, to follow the node's name; null if it has its volumes.</summary>
    internal static string? WhyNotMounted(this ClusterView view, RoleSpec role, NodeName node)
    {
        foreach (var volume in role.SharedVolumes)
        {
            var why = view.WhyExcluded(volume, node)
                ?? (view.IsServing(volume.On(node)) ? null : "is not mounted there");
            if (why is not null)
                return $"cannot use shared volume {volume}, which {why}";
        }

        return null;
    }

    /// <summary>Whether a node has lost none of a role's mounts, but has yet to report one as online.</summary>
    internal static bool AwaitsMounts(this ClusterView view, RoleSpec role, NodeName node) =>
        view.WhyNotMounted(role, node) is not null
        && role.SharedVolumes.All(volume => view.WhyExcluded(volume, node) is null && !view.IsMountLost(volume, node));

    /// <summary>Why a node must not mount a volume, to follow the volume's name; null if it may.</summary>
    internal static string? WhyExcluded(this ClusterView view, RoleName volume, NodeName node) =>
        view.WhyStopped(volume)
        ?? (
            view.Roles[volume].Value.Volume!.InMaintenance && view.PlacementOf(volume)?.Owner != node
                ? "is in maintenance mode"
                : null
        );

    /// <summary>Why no node may mount a volume, to follow its name; null if it is set to online.</summary>
    internal static string? WhyStopped(this ClusterView view, RoleName volume) =>
        view.Roles.GetValueOrDefault(volume).Value switch
        {
            null or { Volume: null } or { Deleting: true } => "does not exist",
            { WriteBack: not null } => "is being recovered",
            { Desired: DesiredState.Offline } => "is set to offline",
            _ => null,
        };

    /// <summary>
    /// Whether a node has lost its mount, or is about to. A mount that is only starting has not: a new agent reports
    /// that while it adopts one.
    /// </summary>
    internal static bool IsMountLost(this ClusterView view, RoleName volume, NodeName node) =>
        !view.IsRunning(volume.On(node))
        || view.CurrentStatusOf(volume.On(node)) is { } status
            && (status.GivenUp || status.Resources.Any(one => one.State is OnlineState.Stopping or OnlineState.Failed));

    private static RoleStatus? CurrentStatusOf(this ClusterView view, RoleName name) =>
        view.IsRunning(name)
        && view.Statuses.GetValueOrDefault(name).Value is { } status
        && status.Epoch == view.PlacementOf(name)!.Epoch
            ? status
            : null;
}
