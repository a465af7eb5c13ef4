using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Vault.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class BlobBatchTests
{
    // Each blob still passes authentication, so only its hash shows that it is in the wrong place.
    [Fact]
    public async Task A_batch_refuses_blobs_that_were_swapped_in_their_pack()
    {
        var (backend, random) = (new MemoryBackend(), new Random(1));
        await using var vault = await TestVault.InitAsync(backend);
        var contents = Enumerable.Range(0, 10).Select(at => Bytes(random, at == 9 ? 90_000 : 1000)).ToList();
        foreach (var content in contents)
            await vault.SaveAsync(BlobKind.Data, content, default);
        await vault.FlushAsync(default);
        BlobId[] ids = [.. contents.Select(content => BlobId.Of(content))];
        using (var batch = await BlobBatch.LoadAsync(vault, ids, default))
            Assert.Equal(contents, ids.Select(id => batch[id].ToArray()));

        Assert.True(vault.Index.TryFind(BlobKind.Data, ids[0], out var one));
        Assert.True(vault.Index.TryFind(BlobKind.Data, ids[1], out var other));
        var file = new VaultFile(VaultFileKind.Pack, other.Pack.ToString());
        var pack = await backend.LoadAsync(file, default);
        var source = await backend.LoadAsync(new(VaultFileKind.Pack, one.Pack.ToString()), default);
        Array.Copy(source, one.Offset, pack, other.Offset, one.Length);
        await backend.RemoveAsync(file, default);
        await backend.SaveAsync(file, pack, default);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => BlobBatch.LoadAsync(vault, ids, default));
        Assert.Contains("does not match its ID", error.Message);
    }

    private static byte[] Bytes(Random random, int length)
    {
        var bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }
}
