using System.Buffers;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.VirtualMachines;

/// <summary>Saves one disk of a guest.</summary>
/// <param name="read">Fills a buffer from an offset of the disk. It is called concurrently.</param>
public sealed class VmDiskBackup(
    IBlobSource source,
    IBlobSink sink,
    VmDiskRecord disk,
    Func<long, Memory<byte>, CancellationToken, Task> read
)
{
    private const int ReadBytes = ImageLayout.LargestBlob;

    private readonly BackupCounts _counts = new();

    public IProgress<ImageProgress>? Progress { get; init; }

    /// <param name="data">Where the disk may hold something other than zeroes.</param>
    public Task<PreparedContent> RunFullAsync(RangeSet data, CancellationToken cancellationToken) =>
        RunAsync(new BlobId[disk.Blobs], data, cancellationToken);

    /// <param name="previous">The blobs of the previous backup, of the same size. They are changed.</param>
    public Task<PreparedContent> RunIncrementalAsync(
        BlobId[] previous,
        RangeSet changed,
        CancellationToken cancellationToken
    )
    {
        // What the vault has lost is read again, or every later snapshot would lack it too.
        var lost =
            from blob in Enumerable.Range(0, previous.Length)
            where !previous[blob].IsNone && !source.CanReuse(BlobKind.Data, previous[blob])
            select new ByteRange((long)blob * disk.BlobSize, 1);
        return RunAsync(previous, changed.Union(RangeSet.Of(lost)), cancellationToken);
    }

    private static IEnumerable<ByteRange> Cut(ByteRange range)
    {
        for (var at = range.Offset; at < range.End; at += ReadBytes)
            yield return ByteRange.Between(at, Math.Min(at + ReadBytes, range.End));
    }

    private async Task<PreparedContent> RunAsync(BlobId[] blobs, RangeSet wanted, CancellationToken cancellationToken)
    {
        wanted = wanted.AlignOutward(disk.BlobSize, disk.Length);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = Math.Clamp(Environment.ProcessorCount, 4, 8),
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(wanted.Ranges.ToArray().SelectMany(Cut), options, async (range, token) =>
        {
            await SaveAsync(blobs, range, token);
            Progress?.Report(new(_counts.ReadBytes, wanted.TotalBytes));
        });
        return await VmDiskFile.SaveAsync(sink, disk, blobs, _counts, cancellationToken);
    }

    private async Task SaveAsync(BlobId[] blobs, ByteRange range, CancellationToken token)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(ReadBytes);
        await read(range.Offset, buffer.Memory[..(int)range.Length], token);
        _counts.AddRead(range.Length);
        for (var at = 0; at < range.Length; at += disk.BlobSize)
        {
            var blob = (int)((range.Offset + at) / disk.BlobSize);
            var content = buffer.Memory.Slice(at, disk.LengthOfBlob(blob));
            var saved = ZeroBlobs.IsZero(content.Span) ? default : await sink.SaveAsync(BlobKind.Data, content, token);
            _counts.AddBlob(BlobKind.Data, saved, content.Length);
            blobs[blob] = saved.Id;
        }
    }
}
