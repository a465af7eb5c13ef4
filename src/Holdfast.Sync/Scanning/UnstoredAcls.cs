using Holdfast.Sync.Index;

namespace Holdfast.Sync.Scanning;

/// <summary>
/// An ACL that the file system cannot store exists only in its path's row. This finds that row for a file or directory
/// that was renamed, so that the peer does not get the new name without the ACL. Use it under the replica's lock.
/// </summary>
internal sealed class UnstoredAcls(TimeProvider time)
{
    // A watcher can report the old and the new name in separate scans.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<long, IndexRow> _deleted = [];
    private long _lastDeletion;

    /// <summary>Remembers a row that is about to become a tombstone.</summary>
    public void NoteDeletion(IndexRow row)
    {
        if (row.HasUnstoredAcl)
            (_deleted[row.FileId], _lastDeletion) = (row, time.GetTimestamp());
    }

    /// <summary>Forgets the deletions, unless one was recent. Call it between scans.</summary>
    public void Expire()
    {
        if (_deleted.Count == 0 || time.GetElapsedTime(_lastDeletion) < Lifetime)
            return;
        _deleted.Clear();
        _deleted.TrimExcess();
    }

    /// <summary>Returns the row of another name of this very file, if it holds such an ACL.</summary>
    public IndexRow? FindOrigin(FileIndex index, long fileId, DiskStat stat)
    {
        var rows = index.NamesOf(fileId, stat.Kind);
        if (_deleted.TryGetValue(fileId, out var deleted))
            rows.Add(deleted);
        return rows.Find(row => row.HasUnstoredAcl && row.Entry.Kind == stat.Kind && IsSameFile(row, stat));
    }

    // A new file can get the inode number of a deleted one.
    private static bool IsSameFile(IndexRow row, DiskStat stat) =>
        stat.Born != 0 ? stat.Born <= row.Stat.Changed : stat.Identity.EqualsExceptCtime(row.Stat);
}
