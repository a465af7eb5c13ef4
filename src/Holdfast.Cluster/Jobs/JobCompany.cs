using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Cluster.Jobs;

/// <summary>
/// Whether the roles that a job goes with are there for it. That they are <em>assigned</em> to its node is where the job is placed by, and not enough to work: before their disk is mounted its
/// folder is empty, and an empty folder makes a fine snapshot. And a worker must be gone before a disk can be, so it ends when its role leaves, and does not wait to be moved itself.
/// </summary>
public static class JobCompany
{
    /// <summary>Returns what keeps a job from working on a node; null when everything that it must go with is online there, or it goes with nothing.</summary>
    public static JobObstacle? Find(ClusterView view, RoleName job, NodeName node)
    {
        if (!view.Roles.TryGetValue(job, out var declared) || declared.Value.Affinity.IsEmpty) return null;
        JobObstacle? found = null;
        foreach (var other in declared.Value.Affinity)
        {
            if (!other.Required || other.Role == job || WhyNot(view, other.Role, node) is not { } obstacle) continue;
            if (found is null || (obstacle.EndsWork && !found.EndsWork)) found = obstacle;
        }

        return found;
    }

    private static JobObstacle? WhyNot(ClusterView view, RoleName name, NodeName node)
    {
        if (!view.Roles.TryGetValue(name, out var role)) return new($"colocated role {name} does not exist", EndsWork: true);
        if (role.Value.Mode == RoleMode.Everywhere) return null; // Nobody goes where it is.
        if (!view.Placements.TryGetValue(name, out var placed) || placed.Value.IsFree || placed.Value.Owner != node) return new($"colocated role {name} is not on {node}", EndsWork: true);
        if (placed.Value.Phase != PlacementPhase.Assigned) return new($"colocated role {name} is leaving {node}", EndsWork: true);

        // What was said at an epoch before is about another stay.
        var isOnline = view.Statuses.TryGetValue(name, out var status) && status.Value is { State: OnlineState.Online, GivenUp: false } said && said.Epoch == placed.Value.Epoch && said.Node == node;
        if (isOnline && role.Value.Volume is not null && !view.IsServing(name.On(node))) return new($"shared volume {name} is not mounted on {node}", EndsWork: false);
        return isOnline ? null : new($"colocated role {name} is not online on {node}", EndsWork: false);
    }
}
