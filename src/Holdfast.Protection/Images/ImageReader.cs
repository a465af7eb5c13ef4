using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Images;

/// <summary>Reads an image in a vault at any place: what mounting, the iSCSI target and instant restore stand on. May be called from many threads at once.</summary>
/// <param name="image">The image.</param>
/// <param name="source">The vault.</param>
/// <param name="cachedSegments">How many content lists are kept in memory; each takes 128 KiB at the usual sizes. The default is 256; at least 1.</param>
/// <param name="cachedBlobs">How many blobs of up to 64 KiB are kept in memory; larger ones count by size. The default is 256, which is 16 MiB; at least 1.</param>
public sealed class ImageReader(StoredImage image, IBlobSource source, int cachedSegments = 256, int cachedBlobs = 256)
{
    private const int UsualBlob = 64 << 10;
    private const int ParallelLoads = 32;

    private readonly ImageLayout _layout = image.Layout;
    // By tree, so that all empty segments are one entry.
    private readonly LoadCache<(BlobId Tree, int Blobs), BlobId[]> _segments = new(cachedSegments);
    private readonly LoadCache<BlobId, byte[]> _blobs = new(cachedBlobs);
    private readonly ReadAhead _readAhead = new(Math.Min(cachedBlobs / 4, 64) * UsualBlob);

    /// <summary>Gets the length of the image in bytes.</summary>
    public long Length { get; } = image.Layout.Length;

    /// <summary>Gets the image.</summary>
    public StoredImage Image => image;

    /// <summary>Fills the buffer from a place; how much was filled: less than asked for only at the end.</summary>
    /// <exception cref="HoldfastException"><c>blob.missing</c>, <c>blob.damaged</c>, <c>image.damaged</c>, or what the vault answers.</exception>
    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var wanted = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        var ahead = _readAhead.After(offset, wanted);
        var loads = new Queue<(Task<byte[]> Content, long Offset, Memory<byte> Part)>();
        for (var done = 0; done < wanted;)
        {
            var (segment, blob, within) = PlaceOf(offset + done);
            var part = buffer.Slice(done, Math.Min(_layout.LengthOf(segment, blob) - within, wanted - done));
            var id = (await BlobsOfAsync(segment, cancellationToken))[blob];
            if (id.IsNone) part.Span.Clear();
            else loads.Enqueue((Load(id), offset + done, part));
            if (loads.Count == ParallelLoads) await CopyAsync(loads.Dequeue(), cancellationToken);
            done += part.Length;
        }

        if (ahead.End > ahead.Start) _ = PrefetchAsync(ahead.Start, Math.Min(ahead.End, Length));
        while (loads.TryDequeue(out var load)) await CopyAsync(load, cancellationToken);
        return wanted;
    }

    /// <summary>Returns the run of zeroes or of data that starts at an offset. It fetches no data, so data may be zero too.</summary>
    /// <returns>At most <paramref name="maxLength"/> bytes; none at the end of the image.</returns>
    public async ValueTask<ImageExtent> GetExtentAsync(long offset, long maxLength, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var end = offset + Math.Clamp(Length - offset, 0, maxLength);
        var (at, isZero) = (offset, false);
        while (at < end)
        {
            var (segment, first, within) = PlaceOf(at);
            var blobs = await BlobsOfAsync(segment, cancellationToken);
            if (at == offset) isZero = blobs[first].IsNone;
            at -= within;
            var blob = first;
            for (; at < end && blob < blobs.Length && blobs[blob].IsNone == isZero; blob++) at += _layout.BlobSize;
            if (blob < blobs.Length) break;
        }

        return new(Math.Min(at, end) - offset, isZero);
    }

    /// <summary>The blobs of a segment, none where it is zero.</summary>
    internal ValueTask<BlobId[]> BlobsOfAsync(int segment, CancellationToken cancellationToken) =>
        _segments.GetAsync((image.SegmentTree(segment), _layout.BlobsOf(segment)), token => image.LoadSegmentAsync(source, segment, token), cancellationToken);

    internal static HoldfastException Damaged(int segment, int blob, int expected, int actual) =>
        new(ErrorKind.Conflict, "image.damaged", $"Blob {blob} of segment {segment} has {actual} bytes; expected {expected}.", "Run 'holdfast vault check'.");

    private Task<byte[]> Load(BlobId id) =>
        _blobs.Start(id, token => source.LoadAsync(BlobKind.Data, id, token), Math.Max(1, _layout.BlobSize / UsualBlob));

    private async ValueTask CopyAsync((Task<byte[]> Content, long Offset, Memory<byte> Part) load, CancellationToken cancellationToken)
    {
        var content = await load.Content.WaitAsync(cancellationToken);
        var (segment, blob, within) = PlaceOf(load.Offset);
        var length = _layout.LengthOf(segment, blob);
        if (content.Length != length) throw Damaged(segment, blob, length, content.Length);
        content.AsMemory(within, load.Part.Length).CopyTo(load.Part);
    }

    // Nobody waits for it. A failure is met again by the read that needs the blob.
    private async Task PrefetchAsync(long start, long end)
    {
        for (var at = start - (start % _layout.BlobSize); at < end; at += _layout.BlobSize)
        {
            var (segment, blob, _) = PlaceOf(at);
            if ((await BlobsOfAsync(segment, CancellationToken.None))[blob] is { IsNone: false } id) _ = Load(id);
        }
    }

    private (int Segment, int Blob, int Within) PlaceOf(long offset)
    {
        var within = offset % _layout.SegmentSize;
        return ((int)(offset / _layout.SegmentSize), (int)(within / _layout.BlobSize), (int)(within % _layout.BlobSize));
    }
}
