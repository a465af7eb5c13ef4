using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Hydration;

/// <summary>The chunks of a file that were unsaved when a sync began.</summary>
/// <param name="Failures">The number of the file's syncs that had failed by then.</param>
/// <param name="IsDeleted">Whether a directory must be synced too.</param>
internal sealed record UnsavedChunks(PendingFile File, int[] Chunks, int Failures, bool IsDeleted);

// Saving has four steps: list the chunks, sync the data, record them in the map, and confirm once it is flushed.
internal sealed partial class PendingFile
{
    private readonly Lock _syncLock = new(); // Taken before _lock.
    private int _failures;
    private bool _isSyncing;

    public UnsavedChunks ListUnsaved()
    {
        lock (_lock)
            return new(this, [.. _unsaved], _failures, _isDeleted);
    }

    public void Sync()
    {
        lock (_syncLock)
        {
            Descriptor file;
            lock (_lock)
            {
                if (_unsaved.Count == 0)
                    return;
                file = _file ??= Open();
                _isSyncing = true;
            }

            var error = LibC.fsync(file.Number) == 0 ? null : LinuxError.Last("sync");
            lock (_lock)
            {
                _isSyncing = false;
                if (error is not null)
                    Revert();
                CloseIfSaved();
            }

            if (error is not null)
                throw error;
        }
    }

    /// <summary>After a failed sync the kernel may have dropped the data. Unsaved chunks are fetched again.</summary>
    public void Revert()
    {
        lock (_lock)
        {
            _failures++;
            foreach (var chunk in _unsaved.Where(chunk => _chunks[chunk] == Written).ToList())
                SetState(chunk, Missing);
            CloseIfSaved();
        }
    }

    /// <summary>Sets the bits of synced chunks. False if another sync has failed since they were listed.</summary>
    public bool TryRecord(UnsavedChunks synced)
    {
        lock (_syncLock)
            lock (_lock)
            {
                if (synced.Failures != _failures)
                    return false;
                foreach (var chunk in synced.Chunks)
                    _all.Map.Set(BitOf(chunk));
                return true;
            }
    }

    public void Confirm(UnsavedChunks flushed)
    {
        lock (_lock)
        {
            foreach (var chunk in flushed.Chunks)
                SetState(chunk, Saved);
            CloseIfSaved();
            ReleaseIfComplete();
        }
    }

    private void SaveForChange(bool needsSync)
    {
        var unsaved = needsSync ? ListUnsaved() : null;
        if (unsaved is not null)
        {
            Sync();
            if (!TryRecord(unsaved))
                return;
        }

        _all.Map.Set(_modifiedBit);
        _all.Map.Flush();
        lock (_lock)
            _isModified = true;
        if (unsaved is not null)
            Confirm(unsaved);
    }

    private void CloseIfSaved()
    {
        if (_unsaved.Count > 0 || _isSyncing)
            return;
        _file?.Dispose();
        _file = null;
    }
}
