using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Remembers what a batch changed, to restore the directories' mtimes and make everything durable at once.
/// </summary>
internal sealed class TouchedPaths(TreeRoot root)
{
    private readonly Dictionary<SyncPath, (ulong Inode, long Modified)> _times = [];
    private readonly Dictionary<SyncPath, HashSet<SyncPath>> _volumes = [];

    /// <summary>Notes a directory whose entries are about to change.</summary>
    public void AddDirectory(SyncPath path, SyncPath volume, in DiskStat before)
    {
        if (!path.IsRoot)
            _times.TryAdd(path, (before.Identity.Inode, before.Identity.Modified));
        Add(path, volume);
    }

    public void AddMetadata(BatchItem item)
    {
        if (_times.TryGetValue(item.Path, out var time))
            _times[item.Path] = (time.Inode, item.Entry.Metadata.ModifiedNanoseconds);
        Add(item.Path, item.Volume);
    }

    public void Flush()
    {
        foreach (var (path, time) in _times)
            RestoreTime(path, time.Inode, time.Modified);
        foreach (var (volume, paths) in _volumes)
        {
            using var top = root.OpenDirectory(volume, toRead: true);
            var flushesEach = paths.Count <= FileSync.MaxSingleFlushes || !VolumeStat.Of(top).IsNative;
            if (!flushesEach || paths.Count(TryFlush) < paths.Count)
                FileSync.FlushFileSystem(top);
        }

        _volumes.Clear();
    }

    public void Add(SyncPath path, SyncPath volume)
    {
        if (!_volumes.TryGetValue(volume, out var paths))
            _volumes[volume] = paths = [];
        paths.Add(path);
    }

    private void RestoreTime(SyncPath path, ulong inode, long modified)
    {
        try
        {
            using var directory = root.TryOpenDirectory(path);
            if (directory is not null && DiskStat.Of(directory).Identity.Inode == inode)
                new Location(directory, "."u8).TrySetModified(modified);
        }
        catch (LinuxError)
        {
            // A directory's mtime is never a change.
        }
    }

    // Returns false for what cannot be opened, such as a symlink.
    private bool TryFlush(SyncPath path)
    {
        Descriptor? file;
        try
        {
            file = root.TryOpenDirectory(path, toRead: true) ?? root.TryOpenFile(path);
        }
        catch (LinuxError)
        {
            return false;
        }

        using (file)
        {
            if (file is not null)
                FileSync.Flush(file);
            return file is not null;
        }
    }
}
