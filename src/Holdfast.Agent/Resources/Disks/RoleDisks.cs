using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>The disks of a role, and what is on them: what is on none would not be on the next node.</summary>
internal static class RoleDisks
{
    /// <summary>The folder on which a resource mounts a disk or a shared volume, itself or by an agent such as Filesystem; null when it mounts none.</summary>
    public static string? FolderOf(ResourceSpec resource) => resource.Type == VolumeSpec.ResourceType ? resource.Text("path") : Of(resource, own: "target", agents: "directory");

    /// <summary>The device of that disk, as it was declared, or the replicated disk that it serves.</summary>
    public static string? DeviceOf(ResourceSpec resource) =>
        DiskRecords.NameIn(resource) is { } name
            ? DiskRecords.DevicePrefix + name
            : Of(resource, own: "device", agents: "device");

    /// <summary>The key that names that device.</summary>
    public static string DeviceKeyOf(ResourceSpec resource) => resource.Type switch
    {
        DiskResourceType.TypeName => "device",
        OpenCluster.OcfResourceType.TypeName => "parameters",
        _ => "images",
    };

    /// <summary>Whether a path is a folder, or in it.</summary>
    public static bool IsWithin(string path, string folder) => path == folder || path.StartsWith(folder.TrimEnd('/') + "/", StringComparison.Ordinal);

    /// <summary>Whether one of two paths is the other, or in it.</summary>
    public static bool Overlap(string one, string other) => IsWithin(one, other.TrimEnd('/')) || IsWithin(other.TrimEnd('/'), one);

    /// <summary>The top of the disk that a path is on, of those that a resource depends on, also by others; null when it is on none.</summary>
    public static string? Find(RoleSpec role, ResourceSpec resource, string path) =>
        Dependencies.Of(role, resource).Select(FolderOf).OfType<string>().Where(top => IsWithin(path, top)).MaxBy(top => top.Length);

    private static string? Of(ResourceSpec resource, string own, string agents) => resource.Type switch
    {
        DiskResourceType.TypeName => resource.Text(own),
        OpenCluster.OcfResourceType.TypeName => resource.Map("parameters").GetValueOrDefault(agents),
        _ => null,
    };
}
