using Holdfast.Protection.Backups;

namespace Holdfast.Protection.Databases;

/// <summary>The progress of a database restore, measured by the data that it reads from the vault.</summary>
public sealed class DatabaseRestoreMeter(TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();
    private long _done;
    private long _total;

    public BackupProgress Read()
    {
        var total = Volatile.Read(ref _total);
        return new()
        {
            Elapsed = time.GetElapsedTime(_started),
            BytesDone = Math.Min(Volatile.Read(ref _done), total), // Planning reads a few files twice.
            TotalBytes = total,
            TotalsAreKnown = total > 0,
        };
    }

    internal void SetTotal(long bytes) => Volatile.Write(ref _total, bytes);

    internal void Add(long bytes) => Interlocked.Add(ref _done, bytes);
}
