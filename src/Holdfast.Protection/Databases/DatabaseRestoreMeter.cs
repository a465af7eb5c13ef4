using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;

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

    internal IBlobSource Measure(IBlobSource source) => new MeasuredSource(source, this);

    private sealed class MeasuredSource(IBlobSource source, DatabaseRestoreMeter meter) : IBlobSource
    {
        public bool TryGetLength(BlobKind kind, BlobId id, out int length) => source.TryGetLength(kind, id, out length);

        public async Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken)
        {
            var content = await source.LoadAsync(kind, id, cancellationToken);
            if (kind == BlobKind.Data)
                Interlocked.Add(ref meter._done, content.Length);
            return content;
        }
    }
}
