using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Checking;

/// <summary>A remote check reads packs in pieces, and walks the trees meanwhile.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RemoteCheckTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly MemoryBackend _backend = new() { WritesAtOnce = 3 };
    private List<PackedBlob> _blobs = [];

    public async Task InitializeAsync()
    {
        await using var vault = await TestVault.InitAsync(_backend);
        var random = new Random(1);
        byte[][] pieces = [new byte[4 << 20], new byte[4 << 20]];
        Array.ForEach(pieces, random.NextBytes);
        await vault.SaveAsync(BlobKind.Data, "unused"u8.ToArray(), default);
        await TestVault.BackUpAsync(vault, Some.Noon, pieces);
        _blobs = [.. vault.Index.All];
    }

    public ValueTask DisposeAsync() => _backend.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task A_pack_in_two_index_files_is_sound_and_counts_once()
    {
        await using (var vault = await TestVault.OpenAsync(_backend))
            await vault.SaveIndexAsync(
                [_blobs.Where(blob => blob.Kind == BlobKind.Data).Reverse().ToList()],
                [],
                default
            );

        var report = await CheckAsync(_backend);

        Assert.True(report.IsSound);
        Assert.Equal((2, 1L), (report.PacksRead, report.UnusedBlobs));
    }

    [Theory]
    [InlineData(BlobKind.Data, 1 << 20, "check.blob-damaged")]
    [InlineData(BlobKind.Data, 7 << 20, "check.blob-damaged")]
    [InlineData(BlobKind.Tree, 20, "check.snapshot-affected")]
    public async Task Damage_is_found_in_each_piece_and_in_the_trees(BlobKind kind, int offset, string code)
    {
        var content = await _backend.LoadAsync(PackOf(kind), default);
        content[offset] ^= 1;
        await _backend.RemoveAsync(PackOf(kind), default);
        await _backend.SaveAsync(PackOf(kind), content, default);

        Assert.Contains((await CheckAsync(_backend)).Problems, problem => problem.Code == code);
    }

    [Theory]
    [InlineData(BlobKind.Data)]
    [InlineData(BlobKind.Tree)]
    public async Task An_outage_ends_the_check_with_its_own_error(BlobKind kind)
    {
        var faulty = new FaultyBackend(_backend, call => call.File == PackOf(kind) ? Fault.Unreachable : Fault.None);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => CheckAsync(faulty));

        Assert.Equal("vault.unreachable", error.Code);
    }

    private VaultFile PackOf(BlobKind kind) =>
        new(VaultFileKind.Pack, _blobs.First(blob => blob.Kind == kind).Pack.ToString());

    private static async Task<CheckReport> CheckAsync(IVaultBackend backend)
    {
        await using var vault = await TestVault.OpenAsync(backend);
        return await new Checker(vault, TimeProvider.System).CheckAsync(new() { Read = ReadSubset.All }, default);
    }
}
