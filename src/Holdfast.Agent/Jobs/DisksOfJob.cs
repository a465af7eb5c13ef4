using System.Collections.Immutable;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Jobs;

/// <summary>Which disks of roles a job reads or writes, and whether they are mounted on this node. Only looks.</summary>
internal static class DisksOfJob
{
    /// <summary>Looks: at those of the roles that the job goes with, and at any other that its paths are on and that this node may have.</summary>
    public static Task<ImmutableArray<NeededDisk>> FindAsync(ClusterView view, RoleSpec job, ResourceSpec resource, NodeName node, CancellationToken cancellationToken) =>
        FindAsync(
            view, JobKinds.OptionsOf(job.Name.Value, resource)?.DataPaths().ToList() ?? [],
            role => role.Name == job.Name || job.Affinity.Any(other => other.Required && other.Role == role.Name), node, cancellationToken);

    /// <summary>The same for any worker, from its paths and the roles that it is colocated with.</summary>
    public static async Task<ImmutableArray<NeededDisk>> FindAsync(ClusterView view, List<string> read, Func<RoleSpec, bool> isColocated, NodeName node, CancellationToken cancellationToken)
    {
        var found = ImmutableArray.CreateBuilder<NeededDisk>();
        foreach (var role in read.Count == 0 ? [] : view.Roles.Values.Select(role => role.Value))
        {
            var isBeside = isColocated(role);
            if (!isBeside && !MayHave(view, role, node)) continue;
            foreach (var disk in role.Resources)
            {
                if (RoleDisks.FolderOf(disk) is not { } folder || !read.Any(path => RoleDisks.IsWithin(path, folder) || (isBeside && RoleDisks.IsWithin(folder, path)))) continue;
                found.Add(new NeededDisk(role.Name.Value, folder, await MountedAsync(disk, folder, cancellationToken)));
            }
        }

        return found.DrainToImmutable();
    }

    // On a client machine, or where the role never is, the folder is one like any other.
    private static bool MayHave(ClusterView view, RoleSpec role, NodeName node) =>
        (role.Volume is not null || role.PossibleOwners.IsEmpty || role.PossibleOwners.Contains(node)) && view.Nodes.TryGetValue(node, out var record) && record.Value.Kind == NodeKind.Member;

    private static async Task<string?> MountedAsync(ResourceSpec disk, string folder, CancellationToken cancellationToken) =>
        MountTable.At(folder) is { } mount && !await IsAnotherAsync(mount, disk, cancellationToken) ? mount.DeviceNumber : null;

    /// <summary>Whether what is mounted there is for certain not the disk. An agent of another maker has words of its own for a device, a container need not see it, and btrfs has numbers of its own.</summary>
    private static async Task<bool> IsAnotherAsync(MountedFileSystem mount, ResourceSpec disk, CancellationToken cancellationToken)
    {
        if (disk.Type != DiskResourceType.TypeName || mount.FileSystem == "btrfs" || await BlockDevices.FindAsync(disk.RequiredText("device"), cancellationToken) is not { } device) return false;
        return (BlockDevices.IsImage(device) ? BlockDevices.LoopOf(device) : device) is { } block && BlockDevices.NumberOf(block) is { } number && number != mount.DeviceNumber;
    }
}
