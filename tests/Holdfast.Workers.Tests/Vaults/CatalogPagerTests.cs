using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CatalogPagerTests
{
    [Fact]
    public async Task Pages_have_each_snapshot_outside_the_unchanged_ranges_once()
    {
        using var directory = new TempDirectory();
        using var password = new VaultPassword("secret");
        await using var backend = new DirectoryBackend(directory.Path);
        await using var vault = await VaultRepository.InitAsync(backend, password, new(), default);
        foreach (var time in (int[])[1, 1, 2, 2, 2, 3, 5, 5, 5])
        {
            Snapshot snapshot = new() { Time = DateTimeOffset.FromUnixTimeMilliseconds(time), Tree = BlobId.Of([]) };
            await SnapshotFiles.SaveAsync(vault, snapshot, default);
        }

        var all = await SnapshotFiles.ListVerifiedAsync(vault, null, default);
        string[] ids = [.. all.Select(one => one.Id)];
        CatalogQuery query = new([Range(1, ids[..2]), Range(2, ids[2]), Range(3, ids[5]), Range(4, "f0")]);
        List<string> sent = [];
        do
        {
            var page = CatalogPager.PageOf(all, query, limit: 2);
            Assert.Equal([0, 2], page.Unchanged);
            sent.AddRange(page.Decompress().Select(line => line.Id));
            query = query with { After = page.Next };
        } while (query.After is not null);

        Assert.Equal([.. ids[2..5], .. ids[6..]], sent);
    }

    private static CatalogRange Range(long time, params string[] ids) =>
        new(time, ids.Aggregate(0L, (digest, id) => digest ^ CatalogRange.DigestOf(id, time)));
}
