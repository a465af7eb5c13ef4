using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Images;

/// <summary>Restores an image to a file or a device: only what differs is fetched and written, holes become holes.</summary>
/// <param name="image">The image.</param>
/// <param name="source">The vault.</param>
/// <param name="workers">How many blobs are compared, fetched and written at once. The default is twice the processors; from 1 to 64.</param>
public sealed class ImageRestore(StoredImage image, IBlobSource source, int? workers = null)
{
    private readonly int _workers = Math.Clamp(workers ?? 2 * Environment.ProcessorCount, 1, 64);

    /// <summary>Restores. When it returns, everything is on the disk.</summary>
    /// <exception cref="HoldfastException"><c>blob.missing</c>, <c>blob.damaged</c>, <c>image.damaged</c>, <c>volume.unwritable</c>.</exception>
    public async Task<ImageRestoreResult> RunAsync(IImageTarget target, IProgress<ImageProgress>? progress, CancellationToken cancellationToken)
    {
        long written = 0, cleared = 0, kept = 0, done = 0;
        await ForEachStretchAsync(target, Skip, async (segment, first, count, blobs, token) =>
        {
            var start = image.Layout.RangeOf(segment).Offset + ((long)first * image.Layout.BlobSize);
            var length = Length(segment, first, count);
            var there = BlobMemory.Rent(length);
            try
            {
                if (!target.IsEmpty) target.Read(start, there.AsSpan(0, length));
                var clearFrom = -1;
                for (var i = 0; i < count; i++)
                {
                    var (at, size) = (i * image.Layout.BlobSize, image.Layout.LengthOf(segment, first + i));
                    var id = blobs[first + i];
                    var same = id.IsNone ? target.IsEmpty || ZeroBlobs.IsZero(there.AsSpan(at, size)) : !target.IsEmpty && BlobId.Of(there.AsSpan(at, size)) == id;
                    if (!same && id.IsNone && clearFrom < 0) clearFrom = at; // Neighbours are cleared together.
                    if ((same || !id.IsNone) && clearFrom >= 0) Clear(at);
                    if (same)
                    {
                        Interlocked.Add(ref kept, size);
                    }
                    else if (!id.IsNone)
                    {
                        var content = await source.LoadAsync(BlobKind.Data, id, token);
                        if (content.Length != size) throw ImageReader.Damaged(segment, first + i, size, content.Length);
                        target.Write(start + at, content);
                        Interlocked.Add(ref written, size);
                    }
                }

                if (clearFrom >= 0) Clear(length);
                progress?.Report(new(Interlocked.Add(ref done, length), image.Layout.Length));

                void Clear(int end)
                {
                    target.Clear(start + clearFrom, end - clearFrom);
                    Interlocked.Add(ref cleared, end - clearFrom);
                    clearFrom = -1;
                }
            }
            finally
            {
                BlobMemory.Return(there);
            }
        }, cancellationToken);
        target.Flush();
        return new(written, cleared, kept);

        void Skip(long length)
        {
            Interlocked.Add(ref kept, length);
            progress?.Report(new(Interlocked.Add(ref done, length), image.Layout.Length));
        }
    }

    /// <summary>Reads the target and compares every blob with the image.</summary>
    /// <exception cref="HoldfastException"><c>restore.differs</c>, with the first place that differs.</exception>
    public Task VerifyAsync(IImageTarget target, CancellationToken cancellationToken) =>
        ForEachStretchAsync(target, _ => { }, (segment, first, count, blobs, _) =>
        {
            var length = Length(segment, first, count);
            var there = BlobMemory.Rent(length);
            try
            {
                var start = image.Layout.RangeOf(segment).Offset + ((long)first * image.Layout.BlobSize);
                target.Read(start, there.AsSpan(0, length));
                for (var i = 0; i < count; i++)
                {
                    var (at, size) = (i * image.Layout.BlobSize, image.Layout.LengthOf(segment, first + i));
                    var id = blobs[first + i];
                    var content = there.AsSpan(at, size);
                    if (id.IsNone ? ZeroBlobs.IsZero(content) : BlobId.Of(content) == id) continue;
                    throw new HoldfastException(ErrorKind.Conflict, "restore.differs", $"The restored data differs from the image at byte {start + at}.", "Check dmesg for disk errors, then restore again.");
                }
            }
            finally
            {
                BlobMemory.Return(there);
            }

            return ValueTask.CompletedTask;
        }, cancellationToken);

    /// <param name="onSkipped">Receives the length of what is a hole in both the image and the target.</param>
    private Task ForEachStretchAsync(
        IImageTarget target,
        Action<long> onSkipped,
        Func<int, int, int, BlobId[], CancellationToken, ValueTask> work,
        CancellationToken cancellationToken
    )
    {
        var (reader, layout, data) = (new ImageReader(image, source), image.Layout, target.FindData());
        var options = new ParallelOptions { MaxDegreeOfParallelism = _workers, CancellationToken = cancellationToken };
        return Parallel.ForEachAsync(ListAsync(), options, (one, token) =>
            work(one.Segment, one.First, one.Count, one.Blobs, token));

        async IAsyncEnumerable<(int Segment, int First, int Count, BlobId[] Blobs)> ListAsync()
        {
            var per = ImageLayout.LargestBlob / layout.BlobSize;
            for (var segment = 0; segment < layout.Segments; segment++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var (blobs, skipped) = (await reader.BlobsOfAsync(segment, cancellationToken), 0L);
                for (var first = 0; first < blobs.Length; first += per)
                {
                    var count = Math.Min(per, blobs.Length - first);
                    var start = layout.RangeOf(segment).Offset + ((long)first * layout.BlobSize);
                    var length = Length(segment, first, count);
                    var isZero = Array.FindIndex(blobs, first, count, id => !id.IsNone) < 0;
                    if (isZero && data?.Overlaps(new(start, length)) == false)
                        skipped += length;
                    else
                        yield return (segment, first, count, blobs);
                }

                onSkipped(skipped);
            }
        }
    }

    private int Length(int segment, int first, int count) => ((count - 1) * image.Layout.BlobSize) + image.Layout.LengthOf(segment, first + count - 1);
}
