using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Contracts.ReplicatedDisks;

/// <summary>Says what the eviction of a node means for replicated disks, in its dry run and in its result.</summary>
public static class EvictedCopies
{
    public static IEnumerable<string> Describe(IEnumerable<ReplicatedDisk> disks, string node) =>
        from disk in disks
        where disk.Copies.Any(copy => copy.Node == node)
        select disk.Copies.Any(copy => copy.Node != node && copy.State == ReplicaState.Current)
            ? $"Disk {disk.Name} is not redundant until you run 'holdfast disk replace {disk.Name} {node}'."
            : $"Disk {disk.Name} has no current copy on another node. Keep the devices of {node}, and join it again "
                + "under the same name, or see 'holdfast disk promote'.";
}
