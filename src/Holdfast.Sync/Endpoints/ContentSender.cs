using System.Collections.Concurrent;
using System.Text;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Reads files to hash or send them. A read counts only if the file matched its row before and after.
/// </summary>
internal sealed class ContentSender(Replica replica, CancellationToken cancellationToken)
{
    // A larger file is read after its timestamp has settled, because a racy one must be hashed twice.
    private const long MaxRacySize = 1 << 20;

    private readonly ConcurrentQueue<Reading> _readings = new();

    public void Hash(IReadOnlyList<SyncPath> paths)
    {
        var rows = GetFiles(paths).OfType<IndexRow>().Where(row => row.Entry.Hash is null).ToList();
        BlockingWork.Map(rows, row => Read(row, file => ContentDigest.Of(file, row.Entry.Size, cancellationToken)));
        Record();
    }

    public void Send(IReadOnlyList<ContentRequest> requests, BlockWriter writer)
    {
        using var encoder = new DeltaEncoder(writer);
        Span<byte> digest = stackalloc byte[BlobId.Length];
        foreach (var (request, row) in requests.Zip(GetFiles(requests.Select(request => request.File.Path))))
        {
            if (row?.Entry.Sequence != request.File.Sequence)
            {
                writer.EndFile(RecordKind.Stale, []);
                continue;
            }

            using var signature = request.Signature.IsEmpty ? null : new Signature(request.Signature);
            var reading = Read(row, file => encoder.Encode(file, row.Entry.Size, signature, () => Matches(file, row)));
            if (reading is { Hash: { } hash, Contradicts: false })
            {
                hash.CopyTo(digest);
                writer.EndFile(RecordKind.End, digest);
            }
            else
            {
                var kind = reading.Error is null ? RecordKind.Stale : RecordKind.Unreadable;
                writer.EndFile(
                    kind,
                    Encoding.UTF8.GetBytes(reading.Error is { } error ? SyncProblems.Unreadable(error).Message : "")
                );
            }
        }

        writer.Flush();
        Record();
    }

    private static bool Matches(Descriptor file, IndexRow row) => DiskStat.Of(file).Identity == row.Stat;

    private List<IndexRow?> GetFiles(IEnumerable<SyncPath> paths) =>
        replica.Read(index =>
            paths
                .Select(path =>
                    index.Get(path) is { Kind: EntryKind.File } row && !replica.Filter.Excludes(path) ? row : null
                )
                .ToList()
        );

    private Reading Read(IndexRow row, Func<Descriptor, BlobId?> read)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var reading = new Reading(row);
        try
        {
            using var file = replica.Root.TryOpenFile(row.Path);
            if (file is not null && Matches(file, row))
            {
                if (row.Entry.Size > MaxRacySize)
                    cancellationToken.WaitHandle.WaitOne(RacyFiles.Remaining(row.Stat.Changed, replica.Time));
                var isRacy = RacyFiles.IsRacy(row.Stat.Changed, replica.Time);

                // After this, a write through a memory mapping changes the timestamps again.
                file.BeginWriteBack();
                if (read(file) is { } hash && Matches(file, row))
                    reading = new(row, hash, isRacy);
            }
        }
        catch (LinuxError error)
        {
            reading = new(row, Error: error.IsVanished ? null : error);
        }

        _readings.Enqueue(reading);
        return reading;
    }

    private void Record()
    {
        replica.Update(examiner =>
        {
            foreach (var reading in _readings)
                Record(examiner, reading);
        });
        replica.Refresh([], cancellationToken);
    }

    private void Record(PathExaminer examiner, Reading reading)
    {
        var (index, path) = (examiner.Index, reading.Row.Path);
        if (
            index.Get(path) is not { } row
            || (row.Entry.Sequence, row.Stat) != (reading.Row.Entry.Sequence, reading.Row.Stat)
        )
            return;
        if (reading.Error is { } error)
        {
            examiner.MarkUnknown(path, SyncProblems.Unreadable(error));
            return;
        }

        if (reading.Hash is null)
        {
            examiner.Examine(path);
            return;
        }

        var updated = row with { Entry = row.Entry with { Hash = reading.Hash }, IsRacy = reading.IsRacy };
        if (row.Entry.Hash is { } known && known != reading.Hash)
            index.Append(row, updated.AsChanged(), isChange: true);
        else if (row.Entry.Hash is null || row.IsRacy != reading.IsRacy)
            index.Put(row, updated);
        if (reading.IsRacy)
            replica.Recheck(path);
    }

    private sealed record Reading(IndexRow Row, BlobId? Hash = null, bool IsRacy = false, LinuxError? Error = null)
    {
        /// <summary>Gets whether the content changed although the stat identity did not.</summary>
        public bool Contradicts => Row.Entry.Hash is { } known && known != Hash;
    }
}
