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
    private const int BatchBytes = 1 << 20;

    private readonly ImageLayout _layout = image.Layout;
    // By tree, so that all empty segments are one entry.
    private readonly LoadCache<(BlobId Tree, int Blobs), BlobId[]> _segments = new(cachedSegments);
    private readonly BlobCache _blobs =
        new(source, image.Layout.BlobSize, Math.Max(1, cachedBlobs / Math.Max(1, image.Layout.BlobSize / UsualBlob)));
    private readonly ReadAhead _readAhead = new(Math.Min(cachedBlobs / 4, 64) * UsualBlob);

    /// <summary>Gets the length of the image in bytes.</summary>
    public long Length { get; } = image.Layout.Length;

    /// <summary>Gets the image.</summary>
    public StoredImage Image => image;

    /// <summary>Fills the buffer from a place; how much was filled: less than asked for only at the end.</summary>
    /// <remarks>With a vault in a directory, it may block the calling thread while it reads up to 1 MiB.</remarks>
    /// <exception cref="HoldfastException"><c>blob.missing</c>, <c>blob.damaged</c>, <c>image.damaged</c>, or what the vault answers.</exception>
    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var wanted = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        var ahead = _readAhead.After(offset, wanted);
        for (var done = 0; done < wanted;)
        {
            var (segment, first, within) = PlaceOf(offset + done);
            var ids = await BlobsOfAsync(segment, cancellationToken);
            var room = (Math.Min(ids.Length - first, ParallelLoads) * _layout.BlobSize) - within;
            var part = buffer.Slice(done, Math.Min(room, wanted - done));
            var blobs = new CachedBlob?[(within + part.Length + _layout.BlobSize - 1) / _layout.BlobSize];
            var missing = new List<CachedBlob>();
            for (var i = 0; i < blobs.Length; i++)
                blobs[i] = ids[first + i].IsNone ? null : _blobs.Acquire(ids[first + i], missing);
            done += part.Length;

            // One batch is loaded on this thread: waking another costs more than a blob does.
            var own = Math.Min(missing.Count, BlobsPerBatch);
            LoadInBackground(missing, own);
            if (done == wanted && ahead.End > ahead.Start) _ = PrefetchAsync(ahead.Start, Math.Min(ahead.End, Length));
            if (own > 0) _ = _blobs.LoadAsync(missing[..own]);
            await CopyAsync(blobs, segment, first, within, part, cancellationToken);
        }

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

    private int BlobsPerBatch => BatchBytes / _layout.BlobSize;

    private void LoadInBackground(List<CachedBlob> missing, int first)
    {
        for (; first < missing.Count; first += BlobsPerBatch)
        {
            var batch = missing.GetRange(first, Math.Min(BlobsPerBatch, missing.Count - first));
            _ = Task.Run(() => _blobs.LoadAsync(batch), CancellationToken.None);
        }
    }

    // Copies consecutive blobs, null where they are zero, and releases them.
    private async ValueTask CopyAsync(
        CachedBlob?[] blobs, int segment, int first, int within, Memory<byte> buffer, CancellationToken token)
    {
        try
        {
            for (var i = 0; i < blobs.Length; i++, within = 0)
            {
                var length = _layout.LengthOf(segment, first + i);
                var part = buffer[..Math.Min(length - within, buffer.Length)];
                buffer = buffer[part.Length..];
                if (blobs[i] is not { } blob)
                {
                    part.Span.Clear();
                    continue;
                }

                await blob.Loaded.WaitAsync(token);
                if (blob.Length != length) throw Damaged(segment, first + i, length, blob.Length);
                blob.Content.Slice(within, part.Length).CopyTo(part.Span);
            }
        }
        finally
        {
            foreach (var blob in blobs) blob?.Release();
        }
    }

    // Nobody waits for it. A failure is met again by the read that needs the blob.
    private async Task PrefetchAsync(long start, long end)
    {
        for (var at = start - (start % _layout.BlobSize); at < end;)
        {
            var (segment, blob, _) = PlaceOf(at);
            var ids = await BlobsOfAsync(segment, CancellationToken.None);
            var missing = new List<CachedBlob>();
            for (; at < end && blob < ids.Length; at += _layout.BlobSize, blob++)
            {
                if (!ids[blob].IsNone) _blobs.Acquire(ids[blob], missing).Release();
            }

            LoadInBackground(missing, 0);
        }
    }

    private (int Segment, int Blob, int Within) PlaceOf(long offset)
    {
        var within = offset % _layout.SegmentSize;
        return ((int)(offset / _layout.SegmentSize), (int)(within / _layout.BlobSize), (int)(within % _layout.BlobSize));
    }
}
