using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Hydration;

/// <summary>All files of an instant restore, and the checkpoints that save their progress. Thread safe.</summary>
internal sealed class PendingFiles : IDisposable
{
    /// <summary>A checkpoint of more files syncs their file systems instead of each file.</summary>
    private const int MaxSingleSyncs = 32;

    /// <summary>The number of unsaved files that forces a checkpoint.</summary>
    private const int MaxUnsavedFiles = 1500;

    private readonly Lock _lock = new();
    private readonly Lock _checkpointLock = new();
    private readonly List<Descriptor> _links = [];
    private readonly List<PendingFile> _files = [];
    private readonly Dictionary<(uint Major, uint Minor, ulong Inode), PendingFile> _byInode = [];
    private readonly HashSet<PendingFile> _unsaved = [];
    private long _doneBytes;
    private int _completeCount;

    private PendingFiles(HydrationMap map) => Map = map;

    public HydrationMap Map { get; }

    public IReadOnlyList<PendingFile> Files => _files;

    public long TotalBytes { get; private set; }

    public long DoneBytes => Interlocked.Read(ref _doneBytes);

    public bool IsComplete => Volatile.Read(ref _completeCount) == _files.Count;

    public static PendingFiles Open(InstantDirectory directory)
    {
        var manifest = Manifest.Read(directory.ManifestPath);
        var files = new PendingFiles(HydrationMap.Open(directory.MapPath, manifest));
        try
        {
            files.Load(directory, manifest);
            return files;
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    public Descriptor LinksOf(int target) => _links[target];

    /// <summary>Finds the pending file of an open inode. The caller must remove itself as a user later.</summary>
    public PendingFile? Use(in LibC.Statx stat) =>
        _byInode.GetValueOrDefault(KeyOf(stat)) is { } file && file.TryAddUser() ? file : null;

    public void AddDone(long bytes) => Interlocked.Add(ref _doneBytes, bytes);

    public void AddComplete() => Interlocked.Increment(ref _completeCount);

    public void AddUnsaved(PendingFile file)
    {
        lock (_lock)
            _unsaved.Add(file);
    }

    /// <summary>Runs a checkpoint if many files wait for one, because each of them holds a descriptor.</summary>
    public void LimitUnsaved()
    {
        lock (_lock)
        {
            if (_unsaved.Count < MaxUnsavedFiles)
                return;
        }

        Checkpoint();
    }

    /// <summary>Syncs what has been hydrated, truncated or deleted, and then records it in the map.</summary>
    public void Checkpoint()
    {
        lock (_checkpointLock)
        {
            PendingFile[] files;
            lock (_lock)
            {
                files = [.. _unsaved];
                _unsaved.Clear();
            }

            try
            {
                Save([.. files.Select(file => file.ListUnsaved())]);
            }
            catch (LinuxError)
            {
                Array.ForEach(files, AddUnsaved);
                throw;
            }
        }
    }

    public void Dispose()
    {
        _files.ForEach(file => file.Dispose());
        _links.ForEach(links => links.Dispose());
        Map.Dispose();
    }

    private static (uint, uint, ulong) KeyOf(in LibC.Statx stat) => (stat.DeviceMajor, stat.DeviceMinor, stat.Inode);

    private void Load(InstantDirectory directory, Manifest manifest)
    {
        var targets = directory.RequireTargets();
        foreach (var target in targets)
            _links.Add(Descriptor.OpenToRead(LinuxPath.Of(target.LinksPath), directory: true));

        var bit = 0L;
        foreach (var entry in manifest.Files)
        {
            var file = new PendingFile(this, entry, bit);
            _files.Add(file);
            bit += entry.Blobs.Length + 1;
            TotalBytes += entry.Offsets[^1];
            try
            {
                if (file.Recover() is { } stat)
                    _byInode.Add(KeyOf(stat), file);
            }
            catch (LinuxError error) when (error.IsVanished)
            {
                throw HydrationErrors.Damaged($"{targets[entry.Target].LinksPath}/{entry.Link}", "is missing");
            }
        }
    }

    private void Save(List<UnsavedChunks> batch)
    {
        if (batch.Count > MaxSingleSyncs || batch.Exists(unsaved => unsaved.IsDeleted))
            SyncFileSystems();
        else
            batch.ForEach(unsaved => unsaved.File.Sync());

        List<UnsavedChunks> recorded = [];
        foreach (var unsaved in batch)
        {
            if (unsaved.File.TryRecord(unsaved))
                recorded.Add(unsaved);
            else
                AddUnsaved(unsaved.File);
        }

        Map.Flush();
        recorded.ForEach(unsaved => unsaved.File.Confirm(unsaved));
    }

    private void SyncFileSystems()
    {
        foreach (var links in _links)
        {
            if (LibC.syncfs(links.Number) == 0)
                continue;

            // The error is reported once, and may concern a file that was written after this checkpoint began.
            var error = LinuxError.Last("sync");
            _files.ForEach(file => file.Revert());
            throw error;
        }
    }
}
