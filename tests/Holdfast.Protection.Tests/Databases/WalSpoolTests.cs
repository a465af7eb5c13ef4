using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class WalSpoolTests : IDisposable
{
    private const int SegmentBytes = 1 << 20;

    private readonly TempDirectory _folder = new("holdfast-spool-");

    private WalSpool Spool => new(Path.Combine(_folder.Path, "spool"));

    [Fact]
    public async Task Only_what_was_stored_leaves_the_spool_and_what_comes_later_is_stored_by_the_next()
    {
        await using var vault = await VaultAsync();
        Archive(Segment(1, system: 7));
        Archive(Segment(2, system: 7));
        var first = await BackupAsync(vault, "orders");
        Archive(Segment(3, system: 7));
        var second = await BackupAsync(vault, "orders");

        Assert.Equal([1ul, 2], PostgresLog.Of(first!.Saved).Segments.Select(segment => segment.Number));
        Assert.Equal([3ul], PostgresLog.Of(second!.Saved).Segments.Select(segment => segment.Number));
        Assert.Equal("7", first.Saved.Facts.Id);
        Assert.Empty(Spool.List());
        Assert.Null(await BackupAsync(vault, "orders"));
    }

    [Fact]
    public async Task The_log_of_another_database_is_refused_and_stays_in_the_spool()
    {
        await using var vault = await VaultAsync();
        Archive(Segment(1, system: 7));
        await BackupAsync(vault, "orders");
        Archive(Segment(2, system: 8));

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => BackupAsync(vault, "orders"));

        Assert.Equal("database.log-foreign", refused.Code);
        Assert.Single(Spool.List());
    }

    [Fact]
    public async Task A_segment_that_is_not_what_its_name_says_is_refused()
    {
        await using var vault = await VaultAsync();
        File.Move(Segment(1, system: 7), Path.Combine(_folder.Path, "000000010000000000000002"));
        Archive(Path.Combine(_folder.Path, "000000010000000000000002"));

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => BackupAsync(vault, "orders"));

        Assert.Equal("database.log-damaged", refused.Code);
    }

    [Fact]
    public async Task Nothing_leaves_the_spool_when_the_vault_gives_back_something_else()
    {
        var backend = new MemoryBackend();
        await using var vault = await VaultAsync(new RottenBackend(backend));
        Archive(Segment(1, system: 7));

        await Assert.ThrowsAsync<HoldfastException>(() => BackupAsync(vault, "orders"));

        Assert.Single(Spool.List());
        Assert.Empty(await DatabaseCatalog.ListAsync(vault, default));
    }

    [Fact]
    public async Task A_different_segment_under_a_name_that_the_vault_has_is_refused_and_stays_in_the_spool()
    {
        await using var vault = await VaultAsync();
        var segment = Segment(1, system: 7);
        for (var again = 0; again < 2; again++)
        {
            Archive(segment);
            await BackupAsync(vault, "orders");
        }

        using (var file = File.OpenHandle(segment, FileMode.Open, FileAccess.Write)) RandomAccess.Write(file, "other"u8, 9000);
        Archive(segment);

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => BackupAsync(vault, "orders"));

        Assert.Equal("database.log-differs", refused.Code);
        Assert.Single(Spool.List());
        Assert.Equal(2, (await DatabaseCatalog.ListAsync(vault, default)).Count);
    }

    public void Dispose() => _folder.Dispose();

    private static async Task<VaultRepository> VaultAsync(IVaultBackend? backend = null)
    {
        using var password = new VaultPassword("secret");
        return await VaultRepository.InitAsync(backend ?? new MemoryBackend(), password, new() { KeyDerivation = new ScryptParameters(1024, 8, 1) }, default);
    }

    private async Task<DatabaseBackupResult?> BackupAsync(VaultRepository vault, string name)
    {
        await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, default);
        return (await new PostgresLogBackup(vault, held, TimeProvider.System).RunAsync(name, Spool, default)).Stored;
    }

    private void Archive(string file)
    {
        Directory.CreateDirectory(Spool.Folder);
        File.Copy(file, Spool.PathOf(Path.GetFileName(file)));
    }

    private string Segment(ulong number, ulong system)
    {
        var content = WalLab.Segment(number, system);
        var path = Path.Combine(_folder.Path, new WalSegment(1, number).Name(SegmentBytes));
        File.WriteAllBytes(path, content);
        return path;
    }
}
