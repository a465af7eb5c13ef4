using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Volumes;

/// <summary>
/// The operations on cluster shared volumes. Each is a role, so <see cref="RoleApi"/> moves, stops and deletes it.
/// </summary>
public static class ClusterVolumeApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<ClusterVolumeList> List =>
        new(Group, "/shared-volumes", "Lists cluster shared volumes with their mounts.");

    public static Contract<ClusterVolume> Get =>
        new(Group, "/shared-volumes/{role}", "Returns a cluster shared volume with its mounts.");

    public static Contract<VolumeCreateRequest, VolumeCreation> Create =>
        new(Group, "POST /shared-volumes", Configures, [], "Creates a cluster shared volume from an ext4 or XFS disk.")
        {
            Query = [("dryRun", "Set to true to validate it and return its YAML without creating it.")],
        };

    public static Contract<VolumeMaintenance> PreviewMaintenance =>
        new(Group, "/shared-volumes/{role}/maintenance", "Lists the roles that maintenance mode would move or stop.");

    public static Contract<VolumeMaintenance> StartMaintenance =>
        new(
            Group,
            "POST /shared-volumes/{role}/maintenance",
            Controls,
            [],
            "Restricts a shared volume to its attached node."
        );

    public static Contract<Done> EndMaintenance =>
        new(
            Group,
            "DELETE /shared-volumes/{role}/maintenance",
            Controls,
            [],
            "Ends a shared volume's maintenance mode."
        );
}
