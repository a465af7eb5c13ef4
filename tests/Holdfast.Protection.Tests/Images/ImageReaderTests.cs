using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Tests.Images;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ImageReaderTests : IBlobSource
{
    private const int Blob = 64 << 10;

    private readonly MemoryBlobs _vault = new();
    private Func<Task> _beforeData = () => Task.CompletedTask;

    [Fact]
    public async Task Extents_are_the_runs_of_zero_blobs_and_fetch_no_data()
    {
        var (content, random) = (new byte[(9 << 20) + 100], new Random(1));
        content[Blob] = content[(4 << 20) - 1] = content[4 << 20] = content[^1] = 1;
        var reader = await OpenAsync(content);
        _beforeData = () => throw new InvalidOperationException();
        var isZero = content.Chunk(Blob).Select(blob => !blob.Contains((byte)1)).ToList();

        for (var round = 0; round < 1000; round++)
        {
            var (offset, max) = (random.Next(content.Length), random.Next(1, 1 << random.Next(1, 25)));
            var other = isZero.IndexOf(!isZero[offset / Blob], offset / Blob);
            var run = (other < 0 ? content.Length : other * Blob) - offset;

            Assert.Equal(
                new(Math.Min(run, max), isZero[offset / Blob]),
                await reader.GetExtentAsync(offset, max, default)
            );
        }

        Assert.Equal(0, (await reader.GetExtentAsync(content.Length, 1, default)).Length);
    }

    [Fact]
    public async Task The_blobs_of_one_read_are_loaded_in_parallel()
    {
        var (content, buffer) = (new byte[8 * Blob], new byte[8 * Blob]);
        new Random(1).NextBytes(content);
        var reader = await OpenAsync(content);
        var (all, started) = (new TaskCompletionSource(), 0);
        _beforeData = () =>
        {
            if (Interlocked.Increment(ref started) == 8)
                all.SetResult();
            return all.Task;
        };

        await reader.ReadAsync(0, buffer, default).AsTask().WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(content, buffer);
    }

    [Fact]
    public void Only_sequential_readers_are_read_ahead_for_also_when_they_alternate()
    {
        var (readAhead, random) = (new ReadAhead(4 << 20), new Random(1));
        long[] loaded = [0, 0];

        for (var at = 0L; at < 32 << 20; at += Blob)
        {
            Assert.Equal(default, readAhead.After(random.NextInt64(1L << 40, 1L << 50), 4096));
            for (var i = 0; i < 2; i++)
                loaded[i] = Math.Max(loaded[i], readAhead.After(((long)i << 30) + at, Blob).End - ((long)i << 30));
        }

        Assert.All(loaded, end => Assert.InRange(end, 34 << 20, 36 << 20));
    }

    bool IBlobSource.TryGetLength(BlobKind kind, BlobId id, out int length) =>
        _vault.TryGetLength(kind, id, out length);

    async Task<byte[]> IBlobSource.LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken)
    {
        if (kind == BlobKind.Data)
            await _beforeData();
        return await _vault.LoadAsync(kind, id, cancellationToken);
    }

    private async Task<ImageReader> OpenAsync(byte[] content)
    {
        var layout = new ImageLayout
        {
            Length = content.Length,
            BlobSize = Blob,
            SegmentSize = 4 << 20,
        };
        var result = await new ImageBackup(_vault, _vault, new()).RunAsync(
            new() { Source = new MemoryVolume(content), Layout = layout },
            default
        );
        return new(await StoredImage.OpenAsync(_vault, result.Tree, default), this);
    }
}
