using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repairing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Healing;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class HealingTests : IAsyncLifetime
{
    private static readonly CheckOptions ReadAll = new() { Read = ReadSubset.All };
    private static readonly byte[][] Pieces = [TestVault.Piece(0), TestVault.Piece(1), TestVault.Piece(2)];

    private readonly StillClock _clock = new(Some.Noon);
    private VaultRepository _vault = null!;
    private VaultRepository _copy = null!;
    private Snapshot _snapshot = null!;

    public async Task InitializeAsync()
    {
        _vault = await TestVault.InitAsync(new MemoryBackend());
        _copy = await TestVault.InitAsync(new MemoryBackend());
        _snapshot = await TestVault.BackUpAsync(_vault, Some.Noon, Pieces);
        await using var held = await VaultLock.ShareAsync(_copy, _clock, default);
        await new Copier(_vault, _copy).CopyAsync([_snapshot], held, default).ToListAsync();
    }

    public async Task DisposeAsync()
    {
        await _vault.DisposeAsync();
        await _copy.DisposeAsync();
    }

    [Theory]
    [InlineData(VaultFileKind.Pack, "delete", false)]
    [InlineData(VaultFileKind.Pack, "truncate", false)]
    [InlineData(VaultFileKind.Pack, "corrupt", true)]
    [InlineData(VaultFileKind.Index, "delete", false)]
    [InlineData(VaultFileKind.Index, "corrupt", false)]
    [InlineData(VaultFileKind.Snapshot, "corrupt", false)]
    [InlineData(VaultFileKind.Snapshot, "truncate", true)]
    public async Task Healing_only_adds_files_and_a_prune_removes_the_damaged_ones(
        VaultFileKind kind,
        string how,
        bool inCopy
    )
    {
        var (vault, other) = inCopy ? (_copy, _vault) : (_vault, _copy);
        foreach (var file in await TestVault.FilesAsync(vault.Backend, kind))
            await DamageAsync(vault, file, how);
        var before = await TestVault.FilesAsync(vault.Backend, kind);

        var report = await HealAsync(vault, other);

        Assert.True(report.ErrorsHealed > 0);
        Assert.Empty(report.After.Errors());
        Assert.Empty(before.Except(await TestVault.FilesAsync(vault.Backend, kind)));
        Assert.Equal(Pieces.Length, (await TestVault.ReadAllAsync(vault)).Count);
        await PruneAsync(vault);
        Assert.Empty((await new Checker(vault, _clock).CheckAsync(ReadAll, default)).Problems);
        Assert.Empty((await DamageRecords.LoadAsync(vault, default)).Names);
    }

    [Fact]
    public async Task What_no_vault_has_is_listed_by_file_and_stays_on_record_until_a_backup_stores_it()
    {
        await DamageAsync(_vault, DataPack(_vault), "corrupt");
        await DamageAsync(_copy, DataPack(_copy), "delete");

        var loss = Assert.Single((await HealAsync(_vault, _copy)).After.Losses);

        Assert.Equal((_snapshot.Id, "/folder/file00"), (loss.Snapshot, Assert.Single(loss.Files)));
        var records = await DamageRecords.LoadAsync(_vault, default);
        Assert.False((await CheckAsync(new())).IsSound);
        Assert.Equal(records.Names.Count, (await DamageRecords.LoadAsync(_vault, default)).Names.Count);
        Assert.Equal(
            "prune.blobs-missing",
            (await Assert.ThrowsAsync<HoldfastException>(() => PruneAsync(_vault))).Code
        );

        await BackUpAgainAsync();
        Assert.True((await CheckAsync(new())).IsSound);
        Assert.Equal(0, (await DamageRecords.LoadAsync(_vault, default)).Damage.Errors);
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("truncate")]
    public async Task A_full_backup_finds_a_lost_pack_without_a_check(string how)
    {
        await DamageAsync(_vault, DataPack(_vault), how);
        List<string> warnings = [];

        _vault.ConfirmPacks(warnings.Add, _clock);
        await TestVault.BackUpAsync(_vault, Some.Noon, Pieces);

        Assert.Single(warnings);
        Assert.Equal(2 * Pieces.Length, (await TestVault.ReadAllAsync(_vault)).Count);
        Assert.Equal(1, _vault.Records.Damage.Errors);
    }

    [Fact]
    public async Task Prune_keeps_the_good_copy_although_no_record_names_the_damaged_one()
    {
        await DamageAsync(_vault, DataPack(_vault), "corrupt");
        _vault.UnloadIndex();
        await _vault.SaveAsync(BlobKind.Data, Pieces[0], default);
        await _vault.FlushAsync(default);

        Assert.Equal("blob.damaged", (await Assert.ThrowsAsync<HoldfastException>(() => PruneAsync(_vault))).Code);

        Assert.True((await HealAsync(_vault)).After.IsSound);
        await PruneAsync(_vault);
        Assert.Equal(Pieces.Length, (await TestVault.ReadAllAsync(_vault)).Count);
    }

    [Fact]
    public async Task Packs_that_a_running_prune_may_delete_are_not_indexed()
    {
        await DamageAsync(_vault, (await TestVault.FilesAsync(_vault.Backend, VaultFileKind.Index))[0], "delete");

        await using (await new LockRequest(_vault, LockKind.Prune, _clock).TakeAsync(default))
            Assert.Empty((await HealAsync(_vault)).Actions);

        Assert.Equal(["Indexed 2 packs again."], (await HealAsync(_vault)).Actions);
    }

    [Fact]
    public async Task A_repair_of_the_index_keeps_a_damaged_pack_on_record()
    {
        await DamageAsync(_vault, DataPack(_vault), "corrupt");
        await CheckAsync(ReadAll);
        var repair = new IndexRepair(_vault);

        await using (var held = await VaultLock.ExcludeAsync(_vault, _clock, default))
            await repair.RunAsync(await repair.PlanAsync(readAllPacks: true, default), held, default);

        Assert.False(await _vault.CanReuseAllAsync(_snapshot.Tree, default));
    }

    [Fact]
    public async Task Retention_does_not_count_on_a_replaced_snapshot_that_a_cache_still_has()
    {
        var replacement = await CopiedSnapshot.SaveAsync(_vault, _snapshot, default);
        await DamageRecords.AddAsync(_vault, new() { ReplacedSnapshots = [_snapshot.Id] }, default);

        var plan = await new Forgetter(_vault, KeepOne, _clock).RunAsync(default);

        Assert.Empty(plan.Forget);

        ForgetPlan KeepOne(SnapshotInventory found) => new([], found.Readable.Count > 1 ? [replacement] : [], [], null);
    }

    [Fact]
    public async Task A_failed_test_restore_outlasts_a_check_and_a_prune()
    {
        await DamageRecords.NoteTestAsync(_vault, _snapshot.Id, passed: false, Some.Noon, default);
        await CheckAsync(ReadAll);
        await PruneAsync(_vault);
        Assert.Single((await DamageRecords.LoadAsync(_vault, default)).Damage.FailedTests);

        await DamageRecords.NoteTestAsync(_vault, _snapshot.Id, passed: true, Some.Noon, default);
        Assert.Empty((await DamageRecords.LoadAsync(_vault, default)).Damage.FailedTests);
    }

    [Fact]
    public void A_rotation_reads_each_pack_once_in_its_period_although_days_are_missed()
    {
        var packs = Enumerable.Range(0, 900).ToDictionary(number => BlobId.Of(TestVault.Piece(number, 8)), _ => 1L);
        int[] days = [0, 1, 2, 9, 10, 29, 30];

        var shares = days.Zip(days.Skip(1), (last, now) =>
                new ReadSubset.Rotation(TimeSpan.FromDays(30), Some.Noon.AddDays(last), Some.Noon.AddDays(now)).Choose(
                    packs,
                    _ => null,
                    Random.Shared
                )
            )
            .ToList();

        Assert.Equal(packs.Keys.Order(), shares.SelectMany(share => share).Order());
        Assert.InRange(shares[0].Count, 10, 60);
    }

    private static VaultFile DataPack(VaultRepository vault) =>
        new(VaultFileKind.Pack, vault.Index.FindAll(BlobKind.Data, BlobId.Of(Pieces[0]))[0].Pack.ToString());

    private static async Task DamageAsync(VaultRepository vault, VaultFile file, string how)
    {
        var content = await vault.Backend.LoadAsync(file, default);
        await vault.Backend.RemoveAsync(file, default);
        content[20] ^= 1;
        if (how != "delete")
            await vault.Backend.SaveAsync(file, how == "truncate" ? content[..100] : content, default);
    }

    private async Task BackUpAgainAsync()
    {
        await _vault.LoadIndexAsync(default);
        await TestVault.BackUpAsync(_vault, Some.Noon, Pieces);
    }

    private Task<CheckReport> CheckAsync(CheckOptions options) =>
        new VaultHealer(_vault, _clock).CheckAsync(options, default);

    private async Task PruneAsync(VaultRepository vault)
    {
        await using var held = await VaultLock.ExcludeAsync(vault, _clock, default);
        await new Pruner(vault, _clock).PruneAsync(new(), held, default);
    }

    private async Task<HealReport> HealAsync(VaultRepository vault, params VaultRepository[] others)
    {
        await using var held = await VaultLock.ShareAsync(vault, _clock, default);
        var dead = new HealSource("dead", (_, _) => throw BackendErrors.Unreachable(vault.Backend, "it is down"));
        var sources = others.Select(other => new HealSource("other", (work, stop) => work(other, stop)));
        return await new VaultHealer(vault, _clock).RunAsync(ReadAll, [dead, .. sources], held, default);
    }
}
