using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Upgrades;

/// <summary>Which roles an upgrade must keep online, and which ones it only reports.</summary>
public static class RoleReadiness
{
    /// <summary>The roles that their current owners report as online, without per-node instances.</summary>
    public static HashSet<RoleName> Online(ClusterView view) =>
        [.. view.Placements.Keys.Where(role => role.Node is null && IsOnline(view, role))];

    /// <summary>The roles that should be online and are so on no node. Jobs are excluded: they pause with their node.</summary>
    public static IEnumerable<RoleName> Missing(ClusterView view) =>
        view
            .Roles.Values.Select(record => record.Value)
            .Where(role => role is { Desired: DesiredState.Online, Deleting: false })
            .Where(role => !role.IsJobOnly() && !ClusterStop.Covers(view, role.Name))
            .Where(role => !view.Instances(role).Any(instance => IsOnline(view, instance.Name)))
            .Select(role => role.Name);

    private static bool IsOnline(ClusterView view, RoleName role) =>
        view.PlacementOf(role) is { Phase: PlacementPhase.Assigned } placement
        && view.Statuses.GetValueOrDefault(role).Value is { State: OnlineState.Online } status
        && status.Epoch == placement.Epoch;
}
