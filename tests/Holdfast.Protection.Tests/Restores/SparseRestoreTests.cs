using Holdfast.Protection.Backups;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Tests.Trees;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Tests.Restores;

[Collection(nameof(ResticCollection))]
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SparseRestoreTests(ResticVault vault)
{
    private const int Size = 32 << 20;

    private readonly string _source = vault.NewFolder("source");
    private readonly string _target = vault.NewFolder("target");

    [Fact]
    public async Task A_hole_is_one_piece_when_it_is_restored_compared_and_verified()
    {
        var request = await BackUpAsync(8L << 30);
        var source = new WatchedSource(new VaultRestoreSource(vault.Vault));

        var first = await new TreeRestore(source, TimeProvider.System).RunAsync(request, default);
        var second = await new TreeRestore(source, TimeProvider.System).RunAsync(request, default);

        Assert.Equal((1L, 1L, 0L), (first.VerifiedFiles, second.VerifiedFiles, second.Overwritten));
        Assert.InRange(source.Lookups, 1, 40);
    }

    [Theory]
    [InlineData(true, Size)]
    [InlineData(true, 7_000_001)]
    [InlineData(true, 2 * Size)]
    [InlineData(false, Size)]
    [InlineData(false, 7_000_001)]
    public async Task Data_in_place_of_a_hole_is_cleared(bool sparse, int length)
    {
        var request = (await BackUpAsync(Size)) with { Sparse = sparse };
        WriteDisk(_target, length, (2 << 20) - 1, 5 << 20, length - 1);

        var result = await new TreeRestore(vault.Vault, TimeProvider.System).RunAsync(request, default);

        Assert.Equal(0, result.Failures);
        (await TestProcess.RunAsync("cmp", [$"{_source}/disk", $"{_target}/disk"])).Succeeded();
    }

    [Fact]
    public async Task Cancellation_stops_the_writes_of_a_pack_that_was_already_read()
    {
        List<FileIssue> issues = [];
        var request = (await BackUpAsync(Size)) with { Sparse = false, Workers = 1, OnIssue = issues.Add };
        using var stop = new CancellationTokenSource();
        var source = new WatchedSource(new VaultRestoreSource(vault.Vault), stop.Cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new TreeRestore(source, TimeProvider.System).RunAsync(request, stop.Token)
        );

        Assert.Empty(Directory.GetFiles(_target));
        Assert.Empty(issues);
    }

    private static void WriteDisk(string directory, long length, params long[] data)
    {
        Directory.CreateDirectory(directory);
        using var file = File.OpenHandle($"{directory}/disk", FileMode.Create, FileAccess.Write);
        RandomAccess.SetLength(file, length);
        foreach (var offset in data)
            RandomAccess.Write(file, "x"u8, offset);
    }

    private async Task<RestoreRequest> BackUpAsync(long length)
    {
        WriteDisk(_source, length, 0, length / 2);
        var backup = await vault.BackupAsync(_source, "disk");
        await vault.Vault.LoadIndexAsync(default);
        return new()
        {
            Tree = backup.Tree,
            Target = _target,
            Verify = true,
        };
    }

    private sealed class WatchedSource(IRestoreSource source, Action? onRead = null) : IRestoreSource
    {
        public int Lookups { get; private set; }

        public bool IsNear => true;

        public bool TryFind(BlobId id, out PackedBlob blob)
        {
            Lookups++;
            return source.TryFind(id, out blob);
        }

        public bool TryGetLength(BlobKind kind, BlobId id, out int length) => source.TryGetLength(kind, id, out length);

        public Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken) =>
            source.LoadAsync(kind, id, cancellationToken);

        public Task ReadPackAsync(
            BlobId pack,
            IReadOnlyList<PackedBlob> blobs,
            Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
            CancellationToken cancellationToken
        )
        {
            onRead?.Invoke();
            return source.ReadPackAsync(pack, blobs, receive, CancellationToken.None);
        }
    }
}
