using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Volumes;

/// <summary>The instances <c>volume@node</c> that mount a shared volume.</summary>
public static class MountInstances
{
    /// <summary>One for every member. Possible owners limit only where the disk is attached.</summary>
    public static IEnumerable<RoleSpec> Of(ClusterView view, RoleSpec volume) =>
        from node in view.Nodes.Values
        where node.Value is { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted }
        select On(view, volume, node.Value);

    /// <summary>An instance has only the volume resource. Load, affinity and fencing concern the attachment.</summary>
    internal static RoleSpec On(ClusterView view, RoleSpec volume, NodeRecord node)
    {
        var isWanted =
            node is { Kind: NodeKind.Member, Intent: NodeIntent.Active or NodeIntent.Paused }
            && view.WhyExcluded(volume.Name, node.Name) is null;
        return new()
        {
            Name = volume.Name.On(node.Name),
            PossibleOwners = [node.Name],

            // Only the end of a placement frees a failed mount's locks, so it is never restarted in place.
            Restarts = volume.Restarts with
            {
                Count = 0,
            },
            Failovers = volume.Failovers with { Count = volume.Failovers.Count + volume.Restarts.Count },
            Quarantine = volume.Quarantine,
            ManualRetry = volume.ManualRetry,
            StartTier = volume.StartTier,
            Priority = volume.Priority,
            Weight = 0,
            Desired = isWanted ? DesiredState.Online : DesiredState.Offline,
            Deleting = volume.Deleting,
            Maintenance = volume.Maintenance,
            Volume = new(volume.Volume!.Resource),
            Resources = [.. volume.Resources.Where(one => one.Name == volume.Volume.Resource).Select(ForMount)],
        };
    }

    // Probes, the port and requests to stop or restart the resource are meant for the server.
    private static ResourceSpec ForMount(ResourceSpec resource) =>
        new()
        {
            Name = resource.Name,
            Type = resource.Type,
            Properties = resource.Properties.Remove("port"),
            StartTimeout = resource.StartTimeout,
            StopTimeout = resource.StopTimeout,
        };
}
