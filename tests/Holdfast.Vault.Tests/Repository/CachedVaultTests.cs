using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Repository;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class CachedVaultTests
{
    [Fact]
    public async Task A_full_ID_reads_no_other_snapshot_and_never_finds_a_removed_one_in_the_cache()
    {
        using var scratch = new TempDirectory();
        var storage = new MemoryBackend();
        await using var cache = new CachingBackend(storage, scratch["cache"], 1 << 30, TimeProvider.System);
        await using var vault = await TestVault.InitAsync(cache);
        cache.UseVault(vault.Config.Id);
        var id = (await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(1))).Id;
        await vault.SaveUnpackedAsync(VaultFileKind.Snapshot, "damaged"u8.ToArray(), default);

        var found = await SnapshotFiles.FindByIdAsync(vault, new(id, ""),
            (file, _) => Assert.Fail($"{file} was read."), default);
        await storage.RemoveAsync(new(VaultFileKind.Snapshot, id), default);

        Assert.Equal(id, found.Id);
        Assert.Null(await SnapshotFiles.TryLoadAsync(vault, id, default));
    }

    [Fact]
    public async Task Trees_are_kept_when_they_are_written_and_data_never()
    {
        using var scratch = new TempDirectory();
        await using var cache = new CachingBackend(new MemoryBackend(), scratch["cache"], 1 << 30, TimeProvider.System);
        await using var vault = await TestVault.InitAsync(cache);
        cache.IsTreePack = file => BlobId.TryParse(file.Name, out var pack) && vault.Index.HoldsTrees(pack);
        cache.UseVault(vault.Config.Id);

        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(1));

        var trees = vault.Index.All.Where(blob => blob.Kind == BlobKind.Tree).Select(blob => blob.Pack.ToString()).Distinct();
        var kept = Directory.EnumerateFiles(Path.Combine(scratch["cache"], vault.Config.Id, "data"), "*", SearchOption.AllDirectories).Select(path => Path.GetFileName(path)!);
        Assert.Equal(trees, kept);
    }
}
