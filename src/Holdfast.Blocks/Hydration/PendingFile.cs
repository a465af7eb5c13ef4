using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Hydration;

/// <summary>
/// A backing file that is being hydrated. It enforces the central invariant: a chunk is changed only after the map on
/// disk says that it will not be fetched again. Thread safe.
/// </summary>
internal sealed partial class PendingFile : IDisposable
{
    private const byte Missing = 0;
    private const byte Written = 1; // In the file, but not yet in the map.
    private const byte Dropped = 2; // Truncated or deleted, but not yet in the map.
    private const byte Saved = 3;
    private const int EarlyWriteBackBytes = 256 * 1024;

    private readonly Lock _lock = new();
    private readonly PendingFiles _all;
    private readonly long _modifiedBit;
    private readonly byte[] _chunks;
    private readonly HashSet<int> _unsaved = [];
    private int _savedCount;
    private int _droppedCount;
    private bool _isModified;

    // Open while chunks are unsaved, so that its fsync reports every write-back error of theirs.
    private Descriptor? _file;

    /// <param name="firstBit">The file's bit in the map, which says that it was modified. Its chunks follow.</param>
    public PendingFile(PendingFiles all, ManifestFile entry, long firstBit)
    {
        (_all, Entry, _modifiedBit) = (all, entry, firstBit);
        _chunks = new byte[entry.Blobs.Length];
        _isModified = all.Map.IsSet(_modifiedBit);
        for (var chunk = 0; chunk < _chunks.Length; chunk++)
        {
            if (all.Map.IsSet(BitOf(chunk)))
                SetState(chunk, Saved);
        }
    }

    public ManifestFile Entry { get; }

    /// <summary>Gets whether every chunk is in the map on disk.</summary>
    public bool IsComplete => Volatile.Read(ref _savedCount) == _chunks.Length;

    public bool IsMissing(int chunk) => Volatile.Read(ref _chunks[chunk]) == Missing;

    /// <summary>Returns the chunks that overlap a range. An empty range overlaps the chunk that it splits.</summary>
    public (int First, int End) ChunksIn(long offset, long length)
    {
        var first = Array.BinarySearch(Entry.Offsets, offset);
        var end = Array.BinarySearch(Entry.Offsets, length > long.MaxValue - offset ? long.MaxValue : offset + length);
        return (first >= 0 ? first : ~first - 1, Math.Min(end >= 0 ? end : ~end, _chunks.Length));
    }

    /// <summary>Writes a chunk from the vault, unless it is no longer missing.</summary>
    public void Fill(int chunk, ReadOnlySpan<byte> content)
    {
        lock (_lock)
        {
            if (_chunks[chunk] != Missing)
                return;
            var file = _file ??= Open();
            var before = FileStat.Of(file);
            try
            {
                RestoreBatch.WriteData(file, content, Entry.Offsets[chunk]);
                SetState(chunk, Written);
                if (content.Length >= EarlyWriteBackBytes)
                    _ = LibC.sync_file_range(file.Number, Entry.Offsets[chunk], content.Length, LibC.StartWriteBack);
            }
            finally
            {
                SetModified(file, before.Modified);
                HideChange(before, FileStat.Of(file));
                CloseIfSaved();
            }
        }
    }

    /// <summary>
    /// Saves what a change of a range, of the size or of the times depends on, and excludes hydration until the scope
    /// is disposed. The chunks of the range must have been fetched.
    /// </summary>
    public Lock.Scope BeginChange(long offset, long length)
    {
        var (first, end) = ChunksIn(offset, length);
        while (true)
        {
            var scope = _lock.EnterScope();
            var range = _chunks.AsSpan(first, end - first);
            var (needsSync, isLost) = (_droppedCount > 0 || range.ContainsAnyExcept(Saved), range.Contains(Missing));
            if (!needsSync && (_isModified || IsComplete))
                return scope;
            scope.Dispose();
            if (isLost)
                throw new LinuxError(Errno.InputOutput, "write"); // A sync has failed since the fetch.
            SaveForChange(needsSync);
        }
    }

    /// <summary>Gives up the chunks from an offset on. Call it after a truncation, within its change.</summary>
    public void DropFrom(long size)
    {
        for (var chunk = _chunks.Length - 1; chunk >= 0 && Entry.Offsets[chunk] >= size; chunk--)
        {
            if (_chunks[chunk] != Saved)
                SetState(chunk, Dropped);
        }
    }

    public void Dispose() => _file?.Dispose();

    private long BitOf(int chunk) => _modifiedBit + 1 + chunk;

    private void SetState(int chunk, byte state)
    {
        var old = _chunks[chunk];
        if ((old == Missing) != (state == Missing))
            _all.AddDone((Entry.Offsets[chunk + 1] - Entry.Offsets[chunk]) * (old == Missing ? 1 : -1));
        _savedCount += (state == Saved ? 1 : 0) - (old == Saved ? 1 : 0);
        _droppedCount += (state == Dropped ? 1 : 0) - (old == Dropped ? 1 : 0);
        Volatile.Write(ref _chunks[chunk], state);
        if (state is not (Written or Dropped))
            _unsaved.Remove(chunk);
        else if (_unsaved.Add(chunk))
            _all.AddUnsaved(this);
    }
}
