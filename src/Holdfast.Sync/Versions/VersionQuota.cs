using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>Keeps the kept versions on each file system below their limit, and from taking its last free space.</summary>
/// <param name="configured">The limit in bytes; null for a fifth of the file system.</param>
internal sealed class VersionQuota(TreeRoot root, long? configured)
{
    public const int BlockSize = 4096;

    private const long MaxFreeSpace = 1 << 30;

    // An upper bound for each volume, once it has been measured. Syncs that share the tree count their own additions.
    private readonly Dictionary<SyncPath, long> _used = [];

    /// <summary>Whether new versions fit the default limit of any file system with this much free space.</summary>
    public static bool SurelyKeeps(long bytes, long freeBytes) => freeBytes >= MaxFreeSpace && bytes <= freeBytes / 5;

    public void Add(SyncPath volume, long size)
    {
        if (_used.ContainsKey(volume))
            _used[volume] += size + BlockSize;
    }

    /// <summary>Removes what exceeds the limit. Returns the warning to give if it removed anything.</summary>
    /// <param name="needed">The size of a file that found no room. Versions give way only if it then fits.</param>
    public SyncProblem? Enforce(SyncPath volume, long needed)
    {
        using var top = root.OpenDirectory(volume);
        var stat = VolumeStat.Of(top);
        var isSized = stat.TotalBytes > 0;
        var limit = configured ?? (isSized ? stat.TotalBytes / 5 : long.MaxValue);
        var missing = isSized ? Math.Min(stat.TotalBytes / 10, MaxFreeSpace) - stat.FreeBytes : long.MinValue / 2;
        var most = _used.GetValueOrDefault(volume, isSized ? stat.TotalBytes - stat.FreeBytes : long.MaxValue);
        if (most == 0 || (most <= limit && missing + needed <= 0))
            return null;

        var versions = Measure(volume);
        var used = _used[volume] = versions.Sum(version => version.Bytes);

        // A tenth more, so that the next batch does not measure again.
        var excess = Math.Max(
            used > limit ? used - limit + (limit / 10) : 0,
            missing + (missing + needed <= used ? needed : 0)
        );
        var chosen = VersionEviction.Choose(versions, limit, excess);
        var removed = chosen.FindAll(one => TryRemove(volume, one.Version));
        var bytes = removed.Sum(one => one.Version.Bytes);
        _used[volume] -= bytes;
        return removed.Count == 0
            ? null
            : SyncProblems.VersionsRemoved(
                removed.Count,
                bytes,
                used > limit ? limit : null,
                [.. removed.Where(one => one.IsLastCopy).Select(one => one.Version.Path)]
            );
    }

    private List<StoredVersion> Measure(SyncPath volume)
    {
        // An upgrade must not remove what was kept without a limit.
        var records = VersionStore.ReadRecords(root).FindAll(one => one.Record.Volume == volume && !one.Record.IsBasic);
        var sizes = new Dictionary<VersionSlot, long>();
        foreach (var slots in records.Select(one => one.Slot).GroupBy(slot => slot.Bucket))
        {
            using var bucket = VersionStore.TryOpenBucket(root, volume, slots.Key);
            foreach (var slot in bucket is null ? [] : slots.ToList())
            {
                // Removing one of several names frees nothing.
                if (new Location(bucket!, slot.FileName).TryStat() is { } stat)
                    sizes[slot] = stat.Links > 1 ? 0 : stat.Allocated;
            }
        }

        return
        [
            .. records
                .Where(one => sizes.ContainsKey(one.Slot))
                .Select(one => new StoredVersion(one.Slot, one.Record.Path, one.Record.WasDeleted, sizes[one.Slot])),
        ];
    }

    private bool TryRemove(SyncPath volume, StoredVersion version)
    {
        using var bucket = VersionStore.TryOpenBucket(root, volume, version.Slot.Bucket);
        if (bucket is null)
            return false;
        try
        {
            UndoMarks.Remove(bucket, version.Slot);
            return true;
        }
        catch (LinuxError)
        {
            // The file may be gone although its mark failed.
            return new Location(bucket, version.Slot.FileName).TryStat() is null;
        }
    }
}
