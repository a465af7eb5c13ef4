using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Upgrades;

/// <summary>Which roles an upgrade must keep online, and which ones it only reports.</summary>
public static class RoleReadiness
{
    /// <summary>The roles that their current owners report as online, without per-node instances.</summary>
    public static HashSet<RoleName> Online(ClusterView view) =>
        [
            .. from record in view.Placements.Values
            let placement = record.Value
            where placement is { Phase: PlacementPhase.Assigned, Role.Node: null }
            let status = view.Statuses.GetValueOrDefault(placement.Role).Value
            where status is { State: OnlineState.Online } && status.Epoch == placement.Epoch
            select placement.Role,
        ];

    /// <summary>The roles that should be online and are not. Jobs are excluded: they pause with their node.</summary>
    public static IEnumerable<RoleName> Missing(ClusterView view) =>
        view
            .Roles.Values.Select(record => record.Value)
            .Where(role => role is { Desired: DesiredState.Online, Deleting: false })
            .Where(role => !role.IsJobOnly() && !ClusterStop.Covers(view, role.Name))
            .Select(role => role.Name)
            .Except(Online(view));
}
