using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>Validates where a recovery resource keeps its data, and who uses its mounts.</summary>
public static class RecoveryPaths
{
    internal static IEnumerable<(string Key, string Message)> Validate(
        RoleSpec role,
        ResourceSpec resource,
        RecoveryResourceType type
    )
    {
        var staysOnOneNode = role.PossibleOwners.Length == 1;
        foreach (var (key, path) in type.WrittenPathsOf(resource))
        {
            if (!staysOnOneNode && RoleDisks.Find(role, resource, path) is null)
            {
                yield return (
                    key,
                    $"{path} is not on a disk in depends-on, so its data would be lost in a failover; "
                        + "move it to one, or name a single node in possible-owners."
                );
            }
        }

        var state = RecoveryResourceType.StateOf(resource);
        var others = role.Resources.Where(other => other.Name != resource.Name).ToList();
        foreach (var other in others.Where(other => RecoveryResourceType.StateOf(other) == state))
            yield return (
                type.StateKey,
                $"also holds the state of {other.Name}; give each resource its own directory."
            );

        foreach (var (key, path) in type.MountPointsOf(resource))
        {
            foreach (var disk in others.Where(other => IsDiskAt(other, path)))
                yield return (
                    key,
                    $"{path} is the mount point of {disk.Name}, which the mount would hide; "
                        + $"use a subdirectory, such as {path}/data."
                );
            if (key != type.StateKey && RoleDisks.IsWithin(state, path))
                yield return (
                    type.StateKey,
                    $"is inside {path}, where the mount would hide it; choose another directory."
                );
            foreach (var user in others.Where(other => Uses(other, path) && !DependsOn(role, other, resource)))
            {
                yield return (
                    key,
                    $"{user.Name} uses {path} and could start before it is mounted; "
                        + $"add {resource.Name} to the depends-on of {user.Name}."
                );
            }
        }
    }

    private static bool IsDiskAt(ResourceSpec resource, string path) =>
        RoleDisks.DeviceOf(resource) is not null && RoleDisks.FolderOf(resource)?.TrimEnd('/') == path;

    private static bool DependsOn(RoleSpec role, ResourceSpec dependent, ResourceSpec resource) =>
        Dependencies.Of(role, dependent).Any(dependency => dependency.Name == resource.Name);

    /// <summary>Whether a property names the directory or a path in it, also as in <c>-D/dir</c> or a script.</summary>
    public static bool Uses(ResourceSpec resource, string directory)
    {
        if (RoleDisks.FolderOf(resource)?.TrimEnd('/') == directory)
            return false; // The disk beneath the mount.

        var pattern = $@"(?<![\w./-])(-\w)?{Regex.Escape(directory)}(?![\w.-])";
        return resource
            .Properties.Where(property => !IsPathInSnapshot(resource, property.Key))
            .SelectMany(property => TextsOf(property.Value))
            .Any(text => Regex.IsMatch(text, pattern));
    }

    private static bool IsPathInSnapshot(ResourceSpec resource, string key) =>
        key is "snapshot" or "path" && RecoveryResourceType.Of(resource) is not null;

    private static IEnumerable<string> TextsOf(PropertyValue value) =>
        value switch
        {
            { Text: { } text } => [text],
            { Items: { } items } => items,
            _ => value.Entries?.Values ?? [],
        };
}
