using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Relates replicated disks to the roles that use them.</summary>
public static class DiskRecords
{
    /// <summary>Followed by a disk's name: the device that a <c>disk</c> resource declares.</summary>
    public const string DevicePrefix = "/dev/drbd/holdfast/";

    /// <summary>The record format from which an <c>iscsi-target</c> can serve a replicated disk.</summary>
    public const int ServingFormat = 5;

    /// <summary>The name of the replicated disk that a resource mounts or serves, if any.</summary>
    public static string? NameIn(ResourceSpec resource) =>
        resource.Type == "disk"
            ? NameIn(resource.Properties.GetValueOrDefault("device")?.Text)
            : NameServedBy(resource);

    /// <summary>The name of the replicated disk that is the only image of an <c>iscsi-target</c>, if any.</summary>
    public static string? NameServedBy(ResourceSpec resource) =>
        resource.Type == "iscsi-target" && resource.Properties.GetValueOrDefault("images") is { } images
            ? NameIn(images.Items is [var only] ? only : images.Text)
            : null;

    /// <summary>Whether something other than its file system writes to a disk, and so replaces the journal.</summary>
    public static bool IsRewritten(this ClusterView view, string name) =>
        view.RoleOfDisk(name) is { } role
        && (role.WriteBack is not null || role.Resources.Any(resource => NameServedBy(resource) == name));

    public static string? NameIn(string? device) =>
        device?.StartsWith(DevicePrefix, StringComparison.Ordinal) == true ? device[DevicePrefix.Length..] : null;

    /// <summary>A disk, with the states that hold in the store's present generation.</summary>
    public static DiskRecord? FindDisk(this ClusterView view, string name) =>
        view.Settings is { } settings ? view.Disks.GetValueOrDefault(name).Value?.AsOf(settings.Generation) : null;

    public static IEnumerable<DiskRecord> AllDisks(this ClusterView view) =>
        view.Disks.Keys.Select(view.FindDisk).OfType<DiskRecord>();

    /// <summary>The role that declares a disk. One that is being deleted comes first, as it may still run.</summary>
    public static RoleSpec? RoleOfDisk(this ClusterView view, string name) =>
        view
            .Roles.Values.Select(role => role.Value)
            .Where(role => role.Resources.Any(resource => NameIn(resource) == name))
            .MaxBy(role => role.Deleting);

    public static NodeName? OwnerOfDisk(this ClusterView view, string name) =>
        view.RoleOfDisk(name) is { } role ? view.LiveOwnerOf(role.Name) : null;

    /// <summary>The disks whose only current copy is on a node.</summary>
    public static IEnumerable<DiskRecord> DisksOnlyOn(this ClusterView view, NodeName node) =>
        view.AllDisks()
            .Where(disk => disk.On(node)?.State == ReplicaState.Current)
            .Where(disk => disk.PeerOf(node).State != ReplicaState.Current);

    /// <summary>Why a node cannot promote the disks of a role, as a clause; null if it can.</summary>
    public static string? WhyNotCurrent(this ClusterView view, RoleSpec role, NodeName node)
    {
        foreach (var resource in role.Resources)
        {
            if (NameIn(resource) is not { } name)
                continue;
            if (view.FindDisk(name) is not { } disk || disk.On(node) is not { } copy)
                return $"has no copy of replicated disk {name}";
            if (copy.State != ReplicaState.Current)
                return $"has no current copy of replicated disk {name}";
            if (
                copy.Problem is not null
                && disk.PeerOf(node) is { State: ReplicaState.Current, Problem: null } peer
                && view.IsThere(peer.Node)
            )
                return $"cannot run its copy of replicated disk {name}";
        }

        return null;
    }

    /// <summary>The roles that run on a node with a failed copy, and so use the copy on one of these nodes.</summary>
    internal static IEnumerable<KeyValuePair<RoleName, Because>> RolesServedBy(
        this ClusterView view,
        IEnumerable<NodeName> nodes
    ) =>
        from node in nodes
        from disk in view.DisksOnlyOn(node)
        where view.OwnerOfDisk(disk.Name) is { } owner && owner != node
        let role = view.RoleOfDisk(disk.Name)!.Name
        select KeyValuePair.Create(
            role,
            Because.Of("only-copy", $"{role} needs the only current copy of {disk.Name}, on {node}.")
        );
}
