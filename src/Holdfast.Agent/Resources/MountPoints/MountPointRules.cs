using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Agent.Resources.MountPoints;

/// <summary>Decides which mount points a node locks, and describes the files in them. Pure.</summary>
internal static class MountPointRules
{
    /// <summary>Returns the mount points of the disks and shared volumes that a node may mount.</summary>
    public static List<(RoleName Role, string Path)> Of(ClusterView view, NodeName node)
    {
        if (view.Nodes.GetValueOrDefault(node).Value is { Intent: NodeIntent.Evicted })
            return [];

        // Every member mounts a shared volume. Its disk's own mount point is out of other programs' reach.
        List<Mount> mounts =
        [
            .. from role in view.Roles.Values.Select(stored => stored.Value)
            where view.MayOwn(role.Volume is null ? role : role with { PossibleOwners = [] }, node)
            from resource in role.Resources
            where role.Volume is null || resource.Type == VolumeSpec.ResourceType
            let path = RoleDisks.FolderOf(resource)?.TrimEnd('/')
            where path is ['/', ..]
            select new Mount(role, resource, path),
        ];
        return
        [
            .. from mount in mounts
            where mount.Resource.Type is DiskResourceType.TypeName or VolumeSpec.ResourceType
            where !mounts.Exists(other => Prevents(other, mount))
            select (mount.Role.Name, mount.Path),
        ];
    }

    public static ServiceProblem Describe(RoleName role, NodeName node, MountPointFinding finding)
    {
        var names = string.Join(", ", finding.Names.Take(MountPointLocks.MostNames - 1));
        var more = finding.Names.Count == MountPointLocks.MostNames ? " and more" : "";
        return new(
            role.Value,
            $"Mount point {finding.Path} of role {role} has local files on node {node}: {names}{more}. "
                + "A mount hides them, and Holdfast cannot refuse further writes there.",
            "Move or delete them on that node. To reach them beneath a mount, run: "
                + $"unshare --mount sh -c 'umount --lazy \"$0\"; exec sh' {finding.Path}"
        )
        {
            Kind = ServiceProblem.MountPoint,
        };
    }

    // A lock on another disk would travel with its data. A lock above an independent mount would stop its start.
    private static bool Prevents(Mount other, Mount mount) =>
        other.Path != mount.Path
        && (
            RoleDisks.IsWithin(mount.Path, other.Path)
            || (RoleDisks.IsWithin(other.Path, mount.Path) && !DependsOn(other, mount))
        );

    private static bool DependsOn(Mount inner, Mount outer) =>
        inner.Role.Name == outer.Role.Name && Dependencies.Of(inner.Role, inner.Resource).Contains(outer.Resource);

    private sealed record Mount(RoleSpec Role, ResourceSpec Resource, string Path);
}
