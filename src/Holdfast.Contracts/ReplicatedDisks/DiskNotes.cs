using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Contracts.ReplicatedDisks;

/// <summary>Says what draining or evicting a node means for replicated disks, in dry runs and results.</summary>
public static class DiskNotes
{
    public static IEnumerable<string> ForDrain(IEnumerable<ReplicatedDisk> disks, string node) =>
        from disk in disks
        where disk.Owner == node && !IsCurrentElsewhere(disk, node)
        select $"Role {disk.Role} cannot move until disk {disk.Name} has a current copy on another node.";

    public static IEnumerable<string> ForEviction(IEnumerable<ReplicatedDisk> disks, string node) =>
        from disk in disks
        where disk.Copies.Any(copy => copy.Node == node)
        select IsCurrentElsewhere(disk, node)
            ? $"Disk {disk.Name} is not redundant until you run "
                + $"'holdfast disk replace {disk.Name} {node} --on NODE:DEVICE'."
            : $"Disk {disk.Name} has no current copy on another node. Keep the devices of {node}, and join it again "
                + "under the same name, or see 'holdfast disk promote'.";

    private static bool IsCurrentElsewhere(ReplicatedDisk disk, string node) =>
        disk.Copies.Any(copy => copy.Node != node && copy.State == ReplicaState.Current);
}
