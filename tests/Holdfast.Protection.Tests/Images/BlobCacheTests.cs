using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Holdfast.Protection.Images;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Images;

[Tier(Tier.Quick), Area(Area.Backup)]
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class BlobCacheTests : IAsyncLifetime
{
    private const int BlobSize = 4096;

    private readonly TempDirectory _directory = new("holdfast-blob-cache-");
    private readonly List<BlobId> _ids = [];
    private VaultRepository _vault = null!;
    private int _reads;
    private bool _isUnreachable;

    public async Task InitializeAsync()
    {
        using var password = new VaultPassword("test");
        var backend = new FaultyBackend(new DirectoryBackend(_directory.Path), Observe);
        var options = new VaultInitOptions { KeyDerivation = new ScryptParameters(1024, 8, 1) };
        _vault = await VaultRepository.InitAsync(backend, password, options, default);
        var (random, content) = (new Random(1), new byte[BlobSize]);
        for (var i = 0; i < 16; i++)
        {
            random.NextBytes(content);
            _ids.Add((await _vault.SaveAsync(BlobKind.Data, content, default)).Id);
        }

        await _vault.FlushAsync(default);
        _reads = 0;
    }

    public async Task DisposeAsync()
    {
        await _vault.DisposeAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task Adjacent_blobs_take_one_request_and_cached_ones_none()
    {
        var cache = new BlobCache(_vault, BlobSize, 16);

        Assert.All(await LoadAsync(cache, _ids), AssertIntact);
        Assert.All(await LoadAsync(cache, _ids), AssertIntact);

        Assert.Equal(1, _reads);
    }

    [Fact]
    public async Task A_damaged_or_missing_blob_fails_alone()
    {
        Assert.True(_vault.Index.TryFind(BlobKind.Data, _ids[5], out var damaged));
        var pack = new DirectoryInfo(_directory.Path)
            .GetFiles(damaged.Pack.ToString(), SearchOption.AllDirectories)
            .Single()
            .FullName;
        var bytes = await File.ReadAllBytesAsync(pack);
        bytes[damaged.Offset + 100] ^= 1;
        File.Delete(pack);
        await File.WriteAllBytesAsync(pack, bytes);

        var blobs = await LoadAsync(new(_vault, BlobSize, 32), [.. _ids, BlobId.Of("unknown"u8)]);

        Assert.Equal("blob.damaged", (await Assert.ThrowsAsync<HoldfastException>(() => blobs[5].Loaded)).Code);
        Assert.Equal("blob.missing", (await Assert.ThrowsAsync<HoldfastException>(() => blobs[16].Loaded)).Code);
        Assert.All(blobs[..5].Concat(blobs[6..16]), AssertIntact);
    }

    [Fact]
    public async Task A_failed_load_is_repeated_by_the_next_read()
    {
        var cache = new BlobCache(_vault, BlobSize, 16);
        _isUnreachable = true;
        Assert.All(await LoadAsync(cache, _ids), blob => Assert.True(blob.Loaded.IsFaulted));
        Assert.Equal(1, _reads);

        _isUnreachable = false;

        Assert.All(await LoadAsync(cache, _ids), AssertIntact);
    }

    [Fact]
    public async Task An_evicted_blob_keeps_its_buffer_until_it_is_released()
    {
        var blobs = await LoadAsync(new(_vault, BlobSize, 1), [.. _ids, .. _ids]);

        for (var i = 0; i < 64; i++)
            ArrayPool<byte>.Shared.Rent(BlobSize).AsSpan().Clear();

        Assert.All(blobs, AssertIntact);
    }

    private static void AssertIntact(CachedBlob blob)
    {
        Assert.True(blob.Loaded.IsCompletedSuccessfully);
        Assert.Equal(blob.Id, BlobId.Of(blob.Content));
    }

    private static async Task<List<CachedBlob>> LoadAsync(BlobCache cache, List<BlobId> ids)
    {
        var missing = new List<CachedBlob>();
        var blobs = ids.ConvertAll(id => cache.Acquire(id, missing));
        await cache.LoadAsync(missing);
        await Task.WhenAny(Task.WhenAll(blobs.Select(blob => blob.Loaded)));
        return blobs;
    }

    private Fault Observe(BackendCall call)
    {
        if (call.Operation != BackendOperation.Read)
            return Fault.None;
        Interlocked.Increment(ref _reads);
        return _isUnreachable ? Fault.Unreachable : Fault.None;
    }
}
