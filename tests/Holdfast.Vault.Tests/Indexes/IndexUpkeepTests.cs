using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Indexes;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class IndexUpkeepTests : IAsyncDisposable
{
    private const int Runs = 20;

    private readonly StillClock _clock = new(Some.Noon);
    private readonly MemoryBackend _storage = new();

    public ValueTask DisposeAsync() => _storage.DisposeAsync();

    [Fact]
    public async Task After_a_compaction_the_index_of_many_runs_loads_with_few_requests()
    {
        await using var vault = await AppendAsync();
        await DamageRecords.NoteTestAsync(vault, "1234", passed: false, Some.Noon, default);

        Assert.Equal(Runs, await new IndexCompactor(vault, _clock).RunAsync(default));

        var counted = new FaultyBackend(_storage, _ => default);
        await using var reader = await TestVault.OpenAsync(counted);
        var before = counted.Calls;
        await reader.LoadIndexAsync(default);
        Assert.InRange(counted.Calls - before, 1, 4);
        Assert.Equal(Runs, (await TestVault.ReadAllAsync(reader)).Count);
        Assert.Single(reader.Records.Damage.FailedTests);
        Assert.True(await new AppendMarkers(reader, "log").IsLastAsync(Runs, default));
        Assert.Empty((await new Checker(reader, _clock).CheckAsync(new(), default)).Problems);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4), InlineData(12)]
    public async Task A_compaction_that_is_killed_loses_no_entry(int changes)
    {
        await using var vault = await AppendAsync();
        await using var dying = await TestVault.OpenAsync(new DyingBackend(_storage, changes));

        await Assert.ThrowsAnyAsync<Exception>(() => new IndexCompactor(dying, _clock).RunAsync(default));

        Assert.Equal(Runs, (await TestVault.ReadAllAsync(vault)).Count);
    }

    [Fact]
    public async Task A_compaction_leaves_the_index_to_a_running_prune()
    {
        await using var vault = await AppendAsync();
        await using var prune = await new LockRequest(vault, LockKind.Prune, _clock).TakeAsync(default);

        Assert.Equal(0, await new IndexCompactor(vault, _clock).RunAsync(default));
    }

    [Fact]
    public async Task An_empty_marker_stops_no_backup_and_a_prune_removes_it()
    {
        await using var vault = await AppendAsync();
        var marker = await EmptyAsync(length => length == AppendMarkers.FileBytes);

        await vault.LoadIndexAsync(default);
        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(100));

        Assert.False((await new Checker(vault, _clock).CheckAsync(new(), default)).IsSound);
        await PruneAsync(vault);
        Assert.Null(await _storage.LengthAsync(marker, default));
        Assert.Equal(Runs + 1, (await TestVault.ReadAllAsync(vault)).Count);
    }

    [Fact]
    public async Task A_prune_keeps_the_packs_of_an_index_file_that_became_empty()
    {
        await using var vault = await AppendAsync();
        await EmptyAsync(length => length > AppendMarkers.FileBytes);
        var packs = await TestVault.FilesAsync(_storage, VaultFileKind.Pack);

        await Assert.ThrowsAsync<HoldfastException>(() => PruneAsync(vault));

        Assert.Equal(packs.Count, (await TestVault.FilesAsync(_storage, VaultFileKind.Pack)).Count);
    }

    [Fact]
    public async Task A_cache_drops_the_packs_that_a_prune_elsewhere_has_removed()
    {
        using var scratch = new TempDirectory();
        await using var cache = new CachingBackend(_storage, scratch["cache"], 1 << 30, TimeProvider.System);
        await using var vault = await TestVault.InitAsync(cache);
        cache.IsTreePack = file => BlobId.TryParse(file.Name, out var pack) && vault.Index.HoldsTrees(pack);
        cache.UseVault(vault.Config.Id);
        var old = await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(1));
        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(2));
        await using var server = await TestVault.OpenAsync(_storage);
        await _storage.RemoveAsync(new(VaultFileKind.Snapshot, old.Id), default);
        await PruneAsync(server);

        await vault.LoadIndexAsync(default);

        var packs = Path.Join(scratch["cache"], vault.Config.Id, "data");
        var kept = Path.GetFileName(Assert.Single(Directory.GetFiles(packs, "*", SearchOption.AllDirectories)));
        Assert.NotNull(await _storage.LengthAsync(new(VaultFileKind.Pack, kept), default));
    }

    private async Task<VaultRepository> AppendAsync()
    {
        var vault = await TestVault.InitAsync(_storage);
        for (var run = 0; run < Runs; run++)
        {
            await new AppendMarkers(vault, "log").TakeNextAsync(run, default);
            await TestVault.BackUpAsync(vault, Some.Noon.AddMinutes(run), TestVault.Piece(run));
        }

        return vault;
    }

    private async Task<VaultFile> EmptyAsync(Func<long, bool> hasLength)
    {
        var (file, _) = await _storage.ListAsync(VaultFileKind.Index, default).FirstAsync(one => hasLength(one.Length));
        await _storage.RemoveAsync(file, default);
        await _storage.SaveAsync(file, ReadOnlyMemory<byte>.Empty, default);
        return file;
    }

    private async Task PruneAsync(VaultRepository vault)
    {
        await using var held = await VaultLock.ExcludeAsync(vault, _clock, default);
        await new Pruner(vault, _clock).PruneAsync(new(), held, default);
    }
}
