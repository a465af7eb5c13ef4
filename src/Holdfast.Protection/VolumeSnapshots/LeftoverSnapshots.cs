namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Removes the btrfs and LVM snapshots of a killed backup, without waiting for the next backup.</summary>
public static class LeftoverSnapshots
{
    /// <param name="owner">The job that took them. None of its runs may be in progress.</param>
    /// <param name="paths">What it backed up.</param>
    /// <returns>The names of the removed snapshots.</returns>
    public static async Task<List<string>> RemoveAsync(string owner, IEnumerable<string> paths, CancellationToken token)
    {
        List<string> removed = [];
        if (!Environment.IsPrivilegedProcess)
            return removed;
        foreach (var path in paths)
            removed.AddRange(await BtrfsSnapshots.ReapAsync(path, owner, run: "", token));
        if (File.Exists("/sbin/lvm"))
            removed.AddRange(await LvmSnapshots.ReapAsync(owner, run: "", token));
        return removed;
    }
}
