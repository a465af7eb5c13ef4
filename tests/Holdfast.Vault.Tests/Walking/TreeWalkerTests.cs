using System.Collections.Concurrent;
using System.Text;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Vaults;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Tests.Walking;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class TreeWalkerTests : IAsyncDisposable
{
    private const int Trees = 600;

    private readonly MemoryBackend _storage = new();

    public ValueTask DisposeAsync() => _storage.DisposeAsync();

    [Fact]
    public async Task Trees_of_one_pack_are_read_with_few_requests()
    {
        var counting = new FaultyBackend(_storage, _ => Fault.None);
        await using var vault = await TestVault.InitAsync(counting);
        var trees = await SaveTreesAsync(vault);
        var before = counting.Calls;

        var used = await TreeWalker.FindUsedAsync(vault, trees, default);

        Assert.Equal(2 * Trees, used.Count);
        Assert.InRange(counting.Calls - before, 1, 3);
    }

    [Fact]
    public async Task A_damaged_missing_or_invalid_tree_is_reported_and_its_neighbours_are_visited_once()
    {
        await using var vault = await TestVault.InitAsync(_storage);
        var invalid = (await vault.SaveAsync(BlobKind.Tree, "[]"u8.ToArray(), default)).Id;
        var trees = await SaveTreesAsync(vault);
        var (damaged, missing) = (trees[300], BlobId.Of("missing"u8));
        await DamageAsync(vault, damaged);
        ConcurrentBag<BlobId> visited = [];
        ConcurrentBag<BlobId> unreadable = [];

        await TreeWalker.WalkAsync(
            vault,
            [invalid, missing, .. trees],
            (tree, _) => visited.Add(tree),
            (tree, _) => unreadable.Add(tree),
            default
        );

        Assert.Equal(trees.Where(tree => tree != damaged).Order(), visited.Order());
        Assert.Equal(new[] { invalid, damaged, missing }.Order(), unreadable.Order());
        await Assert.ThrowsAsync<HoldfastException>(() => TreeWalker.FindUsedAsync(vault, trees, default));
    }

    private static async Task<List<BlobId>> SaveTreesAsync(VaultRepository vault)
    {
        List<BlobId> trees = [];
        for (var number = 0; number < Trees; number++)
        {
            var content = BlobId.Of(BitConverter.GetBytes(number));
            var json = $$"""{"nodes":[{"name":"file","type":"file","content":["{{content}}"]}]}""";
            trees.Add((await vault.SaveAsync(BlobKind.Tree, Encoding.UTF8.GetBytes(json), default)).Id);
        }

        await vault.FlushAsync(default);
        return trees;
    }

    private async Task DamageAsync(VaultRepository vault, BlobId tree)
    {
        Assert.True(vault.Index.TryFind(BlobKind.Tree, tree, out var blob));
        var pack = new VaultFile(VaultFileKind.Pack, blob.Pack.ToString());
        var content = await _storage.LoadAsync(pack, default);
        content[blob.Offset + 20] ^= 1;
        await _storage.RemoveAsync(pack, default);
        await _storage.SaveAsync(pack, content, default);
    }
}
