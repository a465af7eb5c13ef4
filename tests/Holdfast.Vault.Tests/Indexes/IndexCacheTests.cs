using System.Runtime.InteropServices;
using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Indexes;

/// <summary>Whatever happens to the cache, it answers as the vault's index files do.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class IndexCacheTests : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _cache = new();
    private readonly List<PackedBlob> _everStored = [];
    private VaultRepository _plain = null!;
    private Random _random = new(0);

    private IndexCacheOptions Options =>
        new(_cache.Path)
        {
            MinIndexBytes = 0,
            MinTableBytes = 1,
            BatchBytes = 8 << 10,
            ReservedBytes = 0,
        };

    private string[] Tables => Directory.GetFiles(_cache.Path, "*", SearchOption.AllDirectories);

    public async Task InitializeAsync() => _plain = await TestVault.InitAsync(new MemoryBackend());

    public async Task DisposeAsync() => await _plain.DisposeAsync();

    public void Dispose() => _cache.Dispose();

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public async Task Lookups_stay_right_while_index_files_come_and_go_and_tables_are_damaged(int seed)
    {
        _random = new(seed);
        await using var reader = await OpenAsync();
        List<VaultFile> files = [];
        for (var step = 0; step < 25; step++)
        {
            for (var count = _random.Next(3); count > 0; count--)
                files.Add(await AddIndexFileAsync(_random.Next(1, 80)));
            if (files.Count > 0 && _random.Next(3) == 0)
                await _plain.Backend.RemoveAsync(files[_random.Next(files.Count)], default);
            if (Tables is [_, ..] tables && _random.Next(3) == 0)
                Damage(tables.OrderBy(path => new FileInfo(path).Length).ElementAt(_random.Next(tables.Length)));

            await using var vault = await OpenAsync();
            await reader.RefreshIndexAsync(default);

            await AssertSameAsync(vault);
            await AssertSameAsync(reader);
        }
    }

    [Fact]
    public async Task A_cached_index_file_is_not_read_again_unless_its_length_changes()
    {
        var file = await AddIndexFileAsync(50);
        await using var vault = await OpenAsync();
        var length = (await _plain.Backend.LoadAsync(file, default)).Length;

        await ReplaceAsync(file, new byte[length]);
        await vault.LoadIndexAsync(default);
        Assert.True(vault.Index.TryFind(_everStored[0].Kind, _everStored[0].Id, out _));
        await Assert.ThrowsAsync<HoldfastException>(() => vault.LoadWholeIndexAsync(default));

        await ReplaceAsync(file, new byte[length - 1]);
        for (var load = 0; load < 2; load++)
            await Assert.ThrowsAsync<HoldfastException>(() => vault.LoadIndexAsync(unreadable: null, default));
    }

    [Fact]
    public async Task A_backup_stores_again_what_another_machine_has_pruned()
    {
        await AddIndexFileAsync(500);
        var first = await TestVault.BackUpAsync(_plain, Some.Noon, TestVault.Piece(1));
        await using var vault = await OpenAsync();
        await SnapshotFiles.RemoveAsync(_plain, first, default);
        await _plain.Backend.RemoveAsync(new(VaultFileKind.Index, Assert.Single(_plain.Index.Files).Name), default);

        await vault.LoadIndexAsync(default);
        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(1));

        await _plain.LoadIndexAsync(default);
        Assert.Equal([TestVault.Piece(1)], await TestVault.ReadAllAsync(_plain));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(5)]
    public async Task A_prune_is_exact_with_a_stale_or_damaged_table(int damagedPage)
    {
        var pieces = Enumerable.Range(0, 300).Select(number => TestVault.Piece(number, 20)).ToArray();
        await SnapshotFiles.RemoveAsync(_plain, await TestVault.BackUpAsync(_plain, Some.Noon, pieces[..200]), default);
        await (await OpenAsync()).DisposeAsync();
        await TestVault.BackUpAsync(_plain, Some.Noon, pieces[100..]);
        await using var vault = await OpenAsync(Options with { MinTableBytes = long.MaxValue });
        Assert.Throws<InvalidOperationException>(() => vault.Index.All.Count());
        Assert.Throws<InvalidOperationException>(() => vault.Index.Files);
        var table = await File.ReadAllBytesAsync(Tables.Single());
        if (damagedPage >= 0)
            table[damagedPage * IndexTable.SealedPageBytes] ^= 1;
        await File.WriteAllBytesAsync(Tables.Single(), table);

        var done = await new Pruner(vault, new StillClock(Some.Noon)).PruneAsync(new(), default);

        Assert.Equal((202, 102, 0), (done.Used.Blobs, done.Unused.Blobs, done.UnusedAfter));
        Assert.Equal(damagedPage < 0, vault.Index.HasTables);
        Assert.Equal(200, (await TestVault.ReadAllAsync(_plain)).Count);
        Assert.Equal(202, _plain.Index.Count);
    }

    [Fact]
    public async Task A_prune_notices_a_damaged_index_file_that_the_cache_answers_for()
    {
        await TestVault.BackUpAsync(_plain, Some.Noon, TestVault.Piece(1));
        await using var vault = await OpenAsync();
        var entry = await _plain.Backend.ListAsync(VaultFileKind.Index, default).SingleAsync();
        await ReplaceAsync(entry.File, new byte[entry.Length]);

        var pruner = new Pruner(vault, new StillClock(Some.Noon));
        var error = await Assert.ThrowsAsync<HoldfastException>(() => pruner.PruneAsync(new(), default));

        Assert.Equal("vault.damaged", error.Code);
    }

    [Fact]
    public async Task Tables_are_merged_and_drop_what_the_vault_no_longer_has()
    {
        await using var vault = await OpenAsync();
        List<VaultFile> files = [];
        for (var count = 0; count < 40; count++)
        {
            files.Add(await AddIndexFileAsync(40));
            await vault.LoadIndexAsync(default);
            Assert.InRange(Tables.Length, 1, 3);
        }

        foreach (var file in files.Skip(1))
            await _plain.Backend.RemoveAsync(file, default);
        await vault.LoadIndexAsync(default);

        var table = File.ReadAllBytes(Assert.Single(Tables));
        Assert.InRange(table.Length, 1, 3 * IndexTable.SealedPageBytes);
        Assert.Equal(-1, table.AsSpan().IndexOf(MemoryMarshal.AsBytes<BlobId>([_everStored[0].Id])));
    }

    [Fact]
    public async Task A_page_in_the_wrong_place_is_damage()
    {
        await AddIndexFileAsync(100);
        await using var vault = await OpenAsync();
        var bytes = File.ReadAllBytes(Assert.Single(Tables));
        bytes.AsSpan(0, IndexTable.SealedPageBytes).CopyTo(bytes.AsSpan(IndexTable.SealedPageBytes));
        File.WriteAllBytes(Tables[0], bytes);

        await AssertSameAsync(vault);

        Assert.Empty(Tables);
    }

    [Theory, InlineData("small"), InlineData("full"), InlineData("unusable"), InlineData("locked")]
    public async Task The_index_is_read_into_memory_if_no_table_may_be_written(string cause)
    {
        await AddIndexFileAsync(50);
        using var held =
            cause == "locked"
                ? AdvisoryLock.TryAcquireDirectory(
                    Directory.CreateDirectory($"{Options.Root}/{_plain.Config.Id}").FullName
                )
                : null;

        await using var vault = await OpenAsync(
            cause switch
            {
                "small" => new(_cache.Path),
                "full" => Options with { ReservedBytes = long.MaxValue },
                "unusable" => Options with { CacheDirectory = "/dev/null" },
                _ => Options,
            }
        );

        await AssertSameAsync(vault);
        Assert.Empty(Tables);
    }

    private async Task<VaultRepository> OpenAsync(IndexCacheOptions? cache = null)
    {
        using var password = new VaultPassword("secret");
        VaultOptions options = new() { IndexCache = cache ?? Options };
        var vault = await VaultRepository.OpenAsync(_plain.Backend, password, options, default);
        await vault.LoadIndexAsync(default);
        return vault;
    }

    // Some blobs are in several packs, and many share the prefix by which a table is sorted.
    private async Task<VaultFile> AddIndexFileAsync(int count)
    {
        var (pack, kind) = (NewId(), _random.Next(4) == 0 ? BlobKind.Tree : BlobKind.Data);
        for (var at = 0u; at < count; at++)
        {
            var id = at > 0 && _random.Next(10) == 0 ? _everStored[_random.Next(_everStored.Count)].Id : NewId();
            _everStored.Add(new(kind, id, pack, at * 100, 100, 200 + at));
        }

        return new(VaultFileKind.Index, (await _plain.SaveIndexAsync([_everStored[^count..]], [], default))[0]);
    }

    private BlobId NewId()
    {
        var bytes = new byte[BlobId.Length];
        _random.NextBytes(bytes);
        if (_random.Next(8) == 0)
            bytes.AsSpan(0, 8).Fill(0x80);
        return new(bytes);
    }

    private void Damage(string table)
    {
        var bytes = File.ReadAllBytes(table);
        bytes[_random.Next(bytes.Length)] ^= 1;
        File.WriteAllBytes(table, _random.Next(4) == 0 ? bytes[.._random.Next(bytes.Length)] : bytes);
        if (_random.Next(4) == 0)
            File.Delete(table);
    }

    private async Task ReplaceAsync(VaultFile file, byte[] content)
    {
        await _plain.Backend.RemoveAsync(file, default);
        await _plain.Backend.SaveAsync(file, content, default);
    }

    private async Task AssertSameAsync(VaultRepository vault)
    {
        await _plain.LoadIndexAsync(default);
        foreach (var (kind, id, _, _, _, _) in _everStored)
        {
            var expected = _plain.Index.FindAll(kind, id).ToHashSet();
            Assert.Equal(expected.Count > 0, vault.Index.TryFind(kind, id, out var first));
            Assert.True(expected.Count == 0 || expected.Contains(first));
            Assert.True(expected.SetEquals(vault.Index.FindAll(kind, id)));
            Assert.Equal(expected.Count > 0 && kind == BlobKind.Tree, vault.Index.HoldsTrees(first.Pack));
        }
    }
}
