using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Reads the consistency that a snapshot records for single databases and VM disks.</summary>
internal static class PathConsistencies
{
    /// <summary>Returns null if it records none.</summary>
    public static IReadOnlyDictionary<string, string>? Of(Snapshot snapshot)
    {
        SortedDictionary<string, string> levels = new(StringComparer.Ordinal);
        foreach (var (path, level) in snapshot.Facts.DataDirectories)
            levels[path] = level.ToName();
        foreach (var disk in VmDiskRecord.Of(snapshot))
            levels[disk.Path] = disk.Consistency;
        return levels.Count == 0 ? null : levels;
    }
}
