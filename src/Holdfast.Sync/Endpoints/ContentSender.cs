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
/// Reads files to hash or send them. A read counts if the file matched its row before and after. A growing file
/// never does, so its old length is read a second time, and counts if the hash is the same.
/// </summary>
internal sealed class ContentSender(Replica replica, CancellationToken cancellationToken)
{
    private readonly ConcurrentQueue<Reading> _readings = new();

    public void Hash(IReadOnlyList<SyncPath> paths)
    {
        var rows = GetFiles(paths).OfType<IndexRow>().Where(row => row.Entry.Hash is null).ToList();
        BlockingWork.Map(rows, row =>
            Read(row, row.Entry.Size, (file, _) => ContentDigest.Of(file, row.Entry.Size, cancellationToken))
        );
        Record();
    }

    public void Send(IReadOnlyList<ContentRequest> requests, BlockWriter writer)
    {
        using var encoder = new DeltaEncoder(writer, requests is [{ IsLocal: true }, ..], cancellationToken);
        Span<byte> digest = stackalloc byte[BlobId.Length];
        foreach (var (request, row) in requests.Zip(GetFiles(requests.Select(request => request.File.Path))))
        {
            // The row of a growing file may have moved on since the plan.
            var size = row?.Entry.Sequence == request.File.Sequence ? row.Entry.Size : request.Size;
            if (row is null || (row.Entry.Sequence != request.File.Sequence && !(size > 0 && size < row.Entry.Size)))
            {
                writer.EndFile(RecordKind.Stale, []);
                continue;
            }

            using var signature = request.Signature.IsEmpty ? null : new Signature(request.Signature);
            var reading = Read(row, size, (file, proceeds) => encoder.Encode(file, size, signature, proceeds));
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

    private Reading Read(IndexRow row, long size, Func<Descriptor, Func<bool>, BlobId?> read)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var reading = new Reading(row, size);
        try
        {
            using var file = replica.Root.TryOpenFile(row.Path);
            if (file is not null && (reading = Read(file, reading, read)).Hash is null)
                replica.GrowingFiles.Observe(row.Path, file);
        }
        catch (LinuxError error)
        {
            reading = new(row, size, Error: error.IsVanished ? null : error);
        }

        _readings.Enqueue(reading);
        return reading;
    }

    private Reading Read(Descriptor file, Reading reading, Func<Descriptor, Func<bool>, BlobId?> read)
    {
        var (row, size) = (reading.Row, reading.Size);
        if (!Proceeds())
            return reading;

        // A large file is read after its timestamp has settled, because a racy one must be hashed twice.
        if (size > DeltaEncoder.MaxRacySize)
            cancellationToken.WaitHandle.WaitOne(RacyFiles.Remaining(row.Stat.Changed, replica.Time));
        var isRacy = RacyFiles.IsRacy(row.Stat.Changed, replica.Time);

        // After this, a write through a memory mapping changes the timestamps again.
        file.BeginWriteBack();
        return read(file, Proceeds) is { } hash && (IsUnchanged() || IsPrefix(hash))
            ? reading with
            {
                Hash = hash,
                IsRacy = isRacy,
            }
            : reading;

        bool Proceeds() => IsUnchanged() || IsGrowing();

        bool IsUnchanged() => size == row.Entry.Size && Matches(file, row);

        bool IsGrowing() =>
            DiskStat.Of(file).Identity.Size > size && replica.GrowingFiles.IsGrowing(row.Path, file, size);

        bool IsPrefix(BlobId hash) => ContentDigest.Of(file, size, cancellationToken) == hash && IsGrowing();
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

        if (reading.Size != row.Entry.Size)
            return;

        var updated = row with { Entry = row.Entry with { Hash = reading.Hash }, IsRacy = reading.IsRacy };
        if (row.Entry.Hash is { } known && known != reading.Hash)
            index.Append(row, updated.AsChanged(row.Entry, hasSameContent: false), isChange: true);
        else if (row.Entry.Hash is null || row.IsRacy != reading.IsRacy)
            index.Put(row, updated);
        if (reading.IsRacy)
            replica.Recheck(path);
    }

    private sealed record Reading(
        IndexRow Row,
        long Size,
        BlobId? Hash = null,
        bool IsRacy = false,
        LinuxError? Error = null
    )
    {
        /// <summary>Gets whether the content changed although the stat identity did not.</summary>
        public bool Contradicts => Size == Row.Entry.Size && Row.Entry.Hash is { } known && known != Hash;
    }
}
