using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DamageProbingTests : IAsyncLifetime
{
    private static readonly CheckOptions ReadAll = new() { Read = ReadSubset.All };
    private static readonly byte[] Piece = TestVault.Piece(0);

    private readonly StillClock _clock = new(Some.Noon);
    private IVaultBackend _storage = null!;
    private VaultRepository _copy = null!;
    private VaultFile _pack;
    private Func<BackendCall, Fault> _plan = _ => Fault.None;

    public async Task InitializeAsync()
    {
        await using var vault = await TestVault.InitAsync(new MemoryBackend());
        _storage = vault.Backend;
        var snapshot = await TestVault.BackUpAsync(vault, Some.Noon, Piece);
        _pack = new(VaultFileKind.Pack, vault.Index.FindAll(BlobKind.Data, BlobId.Of(Piece))[0].Pack.ToString());
        _copy = await TestVault.InitAsync(new MemoryBackend());
        await using var held = await VaultLock.ShareAsync(_copy, _clock, default);
        await new Copier(vault, _copy).CopyAsync([snapshot], held, default).ToListAsync();
    }

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    [Theory]
    [InlineData("one file, always", "vault.damaged")]
    [InlineData("one file, three times", null)]
    [InlineData("every file", "vault.unreachable")]
    [InlineData("every file, soon after the first", "vault.unreachable")]
    public async Task Only_an_error_that_repeats_while_other_files_are_read_is_damage(string failing, string? code)
    {
        _plan = call =>
            call.Operation != BackendOperation.List
            && failing switch
            {
                "one file, always" => call.File == _pack,
                "one file, three times" => call.File == _pack && call.Number < 8,
                "every file" => true,
                _ => call.File == _pack || call.Number > 6,
            }
                ? Fault.BadSector
                : Fault.None;

        var error = await Record.ExceptionAsync(() => Open().LoadAsync(_pack, default));

        Assert.Equal(code, ((HoldfastException?)error)?.Code);
    }

    [Theory]
    [InlineData(VaultFileKind.Pack)]
    [InlineData(VaultFileKind.Index)]
    [InlineData(VaultFileKind.Snapshot)]
    public async Task An_unreadable_file_is_recorded_and_another_vault_heals_it(VaultFileKind kind)
    {
        await using var vault = await OpenWithAsync(kind, Fault.BadSector);
        Assert.False((await new VaultHealer(vault, _clock).CheckAsync(ReadAll, default)).IsSound);
        Assert.NotEqual(0, (await DamageRecords.LoadAsync(vault, default)).Damage.Errors);

        await using var held = await VaultLock.ShareAsync(vault, _clock, default);
        HealSource other = new("other", (work, stop) => work(_copy, stop));
        var report = await new VaultHealer(vault, _clock).RunAsync(ReadAll, [other], held, default);

        Assert.Empty(report.After.Errors());
        Assert.Equal([Piece], await TestVault.ReadAllAsync(vault));
    }

    [Theory]
    [InlineData(VaultFileKind.Index)]
    [InlineData(VaultFileKind.Snapshot)]
    public async Task An_unreadable_file_stops_a_prune_but_no_backup(VaultFileKind kind)
    {
        await using var vault = await OpenWithAsync(kind, Fault.BadSector);
        var packs = await TestVault.FilesAsync(_storage, VaultFileKind.Pack);
        await vault.LoadIndexAsync(default);
        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(1));

        await using var held = await VaultLock.ExcludeAsync(vault, _clock, default);
        await Assert.ThrowsAsync<HoldfastException>(() => new Pruner(vault, _clock).PruneAsync(new(), held, default));

        Assert.Empty(packs.Except(await TestVault.FilesAsync(_storage, VaultFileKind.Pack)));
    }

    [Fact]
    public async Task A_record_ends_when_the_file_reads_correctly_again()
    {
        await using (var vault = await OpenWithAsync(VaultFileKind.Pack, Fault.BadSector))
            Assert.False((await new VaultHealer(vault, _clock).CheckAsync(ReadAll, default)).IsSound);

        await using var mended = await OpenWithAsync(VaultFileKind.Pack, Fault.None);

        Assert.True((await new VaultHealer(mended, _clock).CheckAsync(new(), default)).IsSound);
        Assert.Empty((await DamageRecords.LoadAsync(mended, default)).Damage.DamagedPacks);
    }

    [Fact]
    public async Task A_refused_file_is_reported_but_not_recorded()
    {
        await using var vault = await OpenWithAsync(VaultFileKind.Pack, Fault.Forbidden);

        Assert.False((await new VaultHealer(vault, _clock).CheckAsync(ReadAll, default)).IsSound);

        Assert.Empty((await DamageRecords.LoadAsync(vault, default)).Names);
    }

    [Fact]
    public void A_sample_stays_below_its_size()
    {
        var packs = Enumerable.Range(0, 50).ToDictionary(number => BlobId.Of([(byte)number]), _ => 17L << 20);

        Assert.Equal(5, ReadSubset.Parse("95M").Choose(packs, _ => null, new(1)).Count);
    }

    private DamageProbingBackend Open() => new(new FaultyBackend(_storage, call => _plan(call)), new ManualTime());

    private async Task<VaultRepository> OpenWithAsync(VaultFileKind kind, Fault fault)
    {
        var file = kind == VaultFileKind.Pack ? _pack : (await TestVault.FilesAsync(_storage, kind))[0];
        _plan = call =>
            call.File == file && call.Operation is BackendOperation.Load or BackendOperation.Read ? fault : Fault.None;
        return await TestVault.OpenAsync(Open());
    }
}
