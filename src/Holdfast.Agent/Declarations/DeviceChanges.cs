using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;

namespace Holdfast.Agent.Declarations;

/// <summary>Compares a disk's new <c>device</c> with its recorded file system, before a restart would do so.</summary>
internal static class DeviceChanges
{
    /// <summary>Refuses to stop a running disk for a device on which this node finds another file system.</summary>
    public static async Task<List<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ClusterView view,
        NodeName node,
        CancellationToken cancellationToken
    )
    {
        List<SpecProblem> problems = [];
        foreach (var (disk, record) in Find(role, view))
        {
            if (
                (record.Role.Node ?? node) != node
                || !IsCheckedOnNodes(role, disk, record, view)
                || await ResourceData.ReadAsync(disk, record.Ids, cancellationToken) is not [var uuid]
                || record.Matches([uuid])
            )
                continue;
            problems.Add(
                new(
                    ResourceProperties.PathOf(role, disk, "device"),
                    $"{record.Location} has file system {uuid}, but the role's data is on {Describe(record)}, so the "
                        + "role would not start again. Check the device. To use its data instead, stop the role, "
                        + $"apply again, and run 'holdfast resource accept-data {role.Name} {disk.Name} --uuid {uuid}'."
                )
            );
        }

        return problems;
    }

    /// <summary>Describes the changes that only the next start checks.</summary>
    public static IEnumerable<string> Warnings(RoleSpec role, ClusterView view) =>
        Find(role, view)
            .Where(one => !IsCheckedOnNodes(role, one.Disk, one.Record, view))
            .Select(one =>
                $"Disk {role.Name}/{one.Disk.Name} starts only if {one.Record.Location} has {Describe(one.Record)}. "
                + $"Another file system needs 'holdfast resource accept-data {role.Name} {one.Disk.Name}'."
            )
            .Distinct();

    /// <summary>Returns the disks whose device changes, each with the record that will apply to it.</summary>
    private static IEnumerable<(ResourceSpec Disk, DataRecord Record)> Find(RoleSpec role, ClusterView view) =>
        from disk in role.Resources
        where disk.Type == DiskResourceType.TypeName
        where view.FindResource(role.Name, disk.Name)?.Text("device") != disk.Text("device")
        from stored in view.StoredDataOf(role.Name)
        where stored.Resource == disk.Name
        let record = view.ExpectedData(stored.Role, disk)
        where record is { Kind: DataKind.FileSystem, Ids.IsEmpty: false }
        select (disk, record);

    // A stopped role may be about to be recovered onto the device. Only its owner can open a LUN or a replicated disk.
    private static bool IsCheckedOnNodes(RoleSpec role, ResourceSpec disk, DataRecord record, ClusterView view) =>
        view.Roles.GetValueOrDefault(role.Name).Value is { Desired: DesiredState.Online }
        && (role.Desired, disk.Desired) is (DesiredState.Online, DesiredState.Online)
        && view.Placements.GetValueOrDefault(record.Role).Value is { IsFree: false }
        && DiskSource.Of(disk) is not (DiskSource.Iscsi or DiskSource.Replicated);

    private static string Describe(DataRecord record) => $"file system {string.Join(" or ", record.Ids)}";
}
