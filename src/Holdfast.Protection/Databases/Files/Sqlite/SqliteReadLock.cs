using Holdfast.Linux.Files;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files.Sqlite;

/// <summary>The locks of a SQLite reader, which keep the main file unchanged (sqlite.org/walformat.html).</summary>
/// <remarks>They need only read-only descriptors, so no file is created or written.</remarks>
internal sealed class SqliteReadLock(Descriptor database, string path) : IDisposable
{
    private const long PendingByte = 0x4000_0000;
    private const long ReservedByte = PendingByte + 1;
    private const long SharedFirst = PendingByte + 2;
    private const long SharedBytes = 510;

    // WAL_READ_LOCK(0). A checkpoint needs it to write to the main file. A commit does not.
    private const long MainFileReaderByte = 123;

    private Descriptor? _index;
    private bool _isShared;

    /// <summary>Gets whether no SQLite connection can write to the main file.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>Gets whether another connection kept its lock for the whole wait.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Gets whether a writer has begun a journal, and cannot have changed the main file yet.</summary>
    public bool HasWaitingWriter => _isShared && RecordLock.IsHeld(database.Number, ReservedByte, 1);

    /// <summary>Takes the locks if that is possible within the timeout.</summary>
    public async Task TryTakeAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        try
        {
            while ((IsRefused = !TryTake()) && time.GetElapsedTime(started) < timeout)
                await Task.Delay(TimeSpan.FromMilliseconds(1), time, cancellationToken);
        }
        catch (IOException)
        {
            Release(); // The file system has no locks, or the index is not readable.
        }
    }

    public void Release()
    {
        if (_isShared)
            RecordLock.Release(database.Number, SharedFirst, SharedBytes);
        _index?.Dispose();
        (_index, _isShared, IsHeld) = (null, false, false);
    }

    public void Dispose() => Release();

    private bool TryTake()
    {
        // A writer that waits for the readers holds the pending byte, and goes first.
        if (!_isShared && RecordLock.TryShare(database.Number, PendingByte, 1))
        {
            _isShared = RecordLock.TryShare(database.Number, SharedFirst, SharedBytes);
            RecordLock.Release(database.Number, PendingByte, 1);
        }

        if (!_isShared || !SqliteFiles.IsInWalMode(database))
            return IsHeld = _isShared;

        // Without an index, no connection is open and there is nothing to wait for.
        _index ??= SqliteFiles.TryOpen(path + SqliteFiles.Index);
        IsHeld = _index is not null && RecordLock.TryShare(_index.Number, MainFileReaderByte, 1);
        return IsHeld || _index is null;
    }
}
