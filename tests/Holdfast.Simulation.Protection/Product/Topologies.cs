using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Coverage;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Product;

internal static class Topologies
{
    /// <summary>Describes the node, the role with its disks, and the jobs.</summary>
    public static ClusterTopology Of(World world, ClusterState state)
    {
        RoleSpec[] roles = [new() { Name = new(world.Disks.Name) }, .. state.Roles];
        var cluster = new ClusterStatus
        {
            Name = "simulated",
            Id = World.ClusterId,
            Profile = "lan",
            Revision = 1,
            AnsweredBy = world.Node,
            Store = "ok",
            Nodes = [new(world.Node, NodeKind.Member, true, true, "10.0.0.1", "up", NodeIntent.Active, 1, 1, [])],
            Roles =
            [
                .. roles.Select(role => new RoleSummary(
                    role.Name.Value,
                    world.Node,
                    "1.1",
                    default,
                    "online",
                    "",
                    default,
                    "",
                    []
                )),
            ],
            SharedVolumes =
            [
                .. from path in world.Disks.Paths
                select new SharedVolumeSummary(World.DiskId(path), world.Disks.Name, path, world.Node)
                {
                    Uuid = world.DiskUuid(path),
                },
            ],
            Warnings = [],
            Forks = state.View.Settings!.Forks,
        };
        return new(cluster, roles.ToDictionary(role => role.Name.Value));
    }
}
