using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.SnapshotCaching;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Snapshots;

/// <summary>Whatever happens to the cache, it answers as the vault's snapshot files do.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class SnapshotCacheTests : IAsyncLifetime, IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.FromHours(2));

    private readonly TempDirectory _cache = new();
    private readonly MemoryBackend _storage = new();
    private readonly List<Snapshot> _stored = [];
    private readonly Random _random = new(1);
    private VaultRepository _plain = null!;
    private int _reads;

    private string[] Tables => Directory.GetFiles(_cache.Path, "*", SearchOption.AllDirectories);

    private List<Snapshot> Expected =>
        [.. _stored.OrderBy(one => one.Time).ThenBy(one => one.Id, StringComparer.Ordinal)];

    public async Task InitializeAsync()
    {
        _plain = await TestVault.InitAsync(_storage);
        await AddAsync(SnapshotCache.MinSnapshots);
    }

    public async Task DisposeAsync() => await _plain.DisposeAsync();

    public void Dispose() => _cache.Dispose();

    [Fact]
    public async Task Listings_stay_right_while_snapshots_come_and_go_and_tables_are_damaged_or_duplicated()
    {
        await using var vault = await OpenAsync();
        for (var round = 0; round < 12; round++)
        {
            await AssertListsAllAsync(vault);
            await AddAsync(_random.Next(60));
            await RemoveAsync(_random.Next(40));
            var bytes = await File.ReadAllBytesAsync(Tables[0]);
            if (round % 4 == 1)
                bytes[_random.Next(bytes.Length)] ^= 1;
            var path = round % 4 == 2 ? Tables[0] + SnapshotTable.Extension : Tables[0];
            await File.WriteAllBytesAsync(path, round % 4 == 3 ? bytes[..(round * 5)] : bytes);
        }

        await AssertListsAllAsync(vault);
    }

    [Fact]
    public async Task Only_new_snapshots_are_read_and_forgotten_ones_leave_the_cache()
    {
        await using var vault = await OpenAsync();
        await AssertListsAllAsync(vault);
        var table = await File.ReadAllBytesAsync(Assert.Single(Tables));
        Assert.Equal(-1, table.AsSpan().IndexOf("host-1"u8));

        await RemoveAsync(200);
        await AddAsync(3);
        _reads = 0;
        await AssertListsAllAsync(vault);
        Assert.Equal(3, _reads);
        Assert.InRange(new FileInfo(Assert.Single(Tables)).Length, 1, table.Length / 2);

        await RemoveAsync(_stored.Count);
        await AssertListsAllAsync(vault);
        Assert.Empty(Tables);
    }

    [Fact]
    public async Task Queries_find_the_same_as_in_a_plain_list()
    {
        await using var vault = await OpenAsync();
        var (list, plain, limit) = (await SnapshotFiles.ListAsync(vault, null, default), Expected, Start.AddHours(9));
        SnapshotFilter[] filters =
        [
            new(),
            new() { Hosts = ["host-1"], Now = limit },
            new() { Now = Start.AddDays(-1) },
            new() { Paths = ["/none"] },
        ];
        var id = plain[7].Id;

        foreach (var name in (string[])["latest", "", "x", id[..1], id[..7], id[..16], id[..20].ToUpperInvariant()])
            Assert.All(filters, filter => Assert.Equal(Find(plain, name, filter), Find(list, name, filter)));
        Assert.Equal(
            plain.OfHost("host-2").NotAfter(limit).Select(one => one.Id),
            list.OfHost("host-2").NotAfter(limit).Select(one => one.Id)
        );

        static string Find(IReadOnlyList<Snapshot> snapshots, string name, SnapshotFilter filter)
        {
            try
            {
                return SnapshotChoice.Parse(name).Find(snapshots, filter).Id;
            }
            catch (HoldfastException error)
            {
                return error.Code;
            }
        }
    }

    [Fact]
    public async Task A_short_id_reads_one_file_and_an_unsorted_list_selects_by_host()
    {
        await using var vault = await OpenAsync();
        var id = _stored[7].Id;

        Assert.Equal((id, 1), ((await FindAsync(id[..8])).Id, _reads));
        await Assert.ThrowsAsync<HoldfastException>(() => FindAsync(id[..1]));
        await Assert.ThrowsAsync<HoldfastException>(() => FindAsync(id[..16] + "x"));
        var own = (await SnapshotFiles.ListAsync(vault, null, default)).OfHost("host-1");
        Assert.Equal(Expected.OfHost("host-1").Select(one => one.Id), own.Select(one => one.Id));

        Task<Snapshot> FindAsync(string name) =>
            SnapshotFiles.FindByIdAsync(vault, new(name, ""), (_, _) => { }, default);
    }

    [Fact]
    public async Task Retention_refuses_to_rely_on_a_newest_snapshot_that_was_damaged_after_it_was_cached()
    {
        await using var vault = await OpenAsync();
        await AssertListsAllAsync(vault);
        var file = new VaultFile(VaultFileKind.Snapshot, Expected.OfHost("host-1")[^1].Id);
        await _storage.RemoveAsync(file, default);
        await _storage.SaveAsync(file, new byte[200], default);

        await Assert.ThrowsAsync<HoldfastException>(() => SnapshotFiles.ListForRemovalAsync(vault, default));
        var inventory = await SnapshotInventory.ReadAsync(vault, default);
        Assert.Equal((file, _stored.Count - 1), (Assert.Single(inventory.Damaged), inventory.Readable.Count));
    }

    [Theory, InlineData("locked"), InlineData("full"), InlineData("unusable")]
    public async Task A_cache_that_cannot_be_written_only_costs_time(string fault)
    {
        var directory = Directory.CreateDirectory(Path.Join(_cache.Path, "snapshots-v1", _plain.Config.Id));
        using var other = fault == "locked" ? AdvisoryLock.TryAcquireDirectory(directory.FullName) : null;
        await using var vault = await OpenAsync(fault == "unusable" ? "/dev/null" : null, fault == "full");

        await AssertListsAllAsync(vault);
        Assert.Empty(Tables);
    }

    private async Task AssertListsAllAsync(VaultRepository vault)
    {
        var listed = await SnapshotFiles.ListAsync(vault, null, default);
        Assert.Equal(Expected.Select(one => (one.Id, one.Tree)), listed.Select(one => (one.Id, one.Tree)));
    }

    private async Task<VaultRepository> OpenAsync(string? directory = null, bool isFull = false)
    {
        using var password = new VaultPassword("secret");
        VaultOptions options = new()
        {
            IndexCache = new(directory ?? _cache.Path) { ReservedBytes = isFull ? long.MaxValue : 0 },
        };
        return await VaultRepository.OpenAsync(new FaultyBackend(_storage, Count), password, options, default);

        Fault Count(BackendCall call)
        {
            if (call is { Operation: BackendOperation.Load, File.Kind: VaultFileKind.Snapshot })
                Interlocked.Increment(ref _reads);
            return Fault.None;
        }
    }

    // Many have the same time.
    private async Task AddAsync(int count)
    {
        for (var added = 0; added < count; added++)
        {
            Snapshot snapshot = new()
            {
                Time = Start.AddHours(_random.Next(30)),
                Tree = BlobId.Of(BitConverter.GetBytes(_random.Next())),
                Hostname = $"host-{_random.Next(3)}",
                Tags = _random.Next(3) == 0 ? [ReservedTags.Repaired] : [],
            };
            _stored.Add(await SnapshotFiles.SaveAsync(_plain, snapshot, default));
        }
    }

    private async Task RemoveAsync(int count)
    {
        foreach (var snapshot in _stored[..count])
            await SnapshotFiles.RemoveAsync(_plain, snapshot, default);
        _stored.RemoveRange(0, count);
    }
}
