using Holdfast.Protection.Backups;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Hooks;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Backups;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class FileBackupTests : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _temp = new();
    private VaultRepository _vault = null!;

    public async Task InitializeAsync()
    {
        using var password = new VaultPassword("secret");
        var options = new VaultOptions
        {
            IndexCache = new(_temp["cache"])
            {
                MinIndexBytes = 0,
                MinTableBytes = 1,
                ReservedBytes = 0,
            },
        };
        var (backend, quick) = (new MemoryBackend(), new ScryptParameters(1024, 8, 1));
        await using (await VaultRepository.InitAsync(backend, password, new() { KeyDerivation = quick }, default))
            _vault = await VaultRepository.OpenAsync(backend, password, options, default);
        File.WriteAllText(Path.Join(_temp.CreateSubdirectory("data").FullName, "file"), "data");
    }

    public async Task DisposeAsync() => await _vault.DisposeAsync();

    public void Dispose() => _temp.Dispose();

    [Fact]
    public async Task The_index_cache_is_reported_as_excluded_unless_it_is_a_source()
    {
        await BackUpAsync([new(_temp["data"])]);

        var around = await BackUpAsync([new(_temp.Path)]);
        var named = await BackUpAsync([new(_vault.IndexCacheDirectory!)]);

        Assert.Equal((_vault.IndexCacheDirectory, 4), (around.ExcludedIndexCache, around.Result.Counts.ProcessedBytes));
        Assert.Null(named.ExcludedIndexCache);
        Assert.NotEqual(0, named.Result.Counts.ProcessedBytes);
    }

    [Fact]
    public async Task The_error_for_a_symlink_advises_a_trailing_slash()
    {
        Directory.CreateSymbolicLink(_temp["link"], "data");

        var outcome = await BackUpAsync([new(_temp["link"])]);

        Assert.EndsWith("add a trailing slash to its path.", outcome.FindError("allow it")!.Hint);
    }

    [Fact]
    public void A_source_is_not_replaced_by_its_mount_point_in_a_snapshot_of_the_root()
    {
        var tree = SourceTree.Of([new("/") { ReadFrom = _temp.Path }, new("/data") { ReadFrom = "/own" }]);

        Assert.Equal("/own", tree.Entries["data"].Source!.ReadFrom);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stopped_backup_indexes_its_uploaded_packs_only_while_it_holds_its_lock(bool holdsLock)
    {
        using var stop = new CancellationTokenSource();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new BackupHooks().RunLockedAsync(_vault, UploadAndStopAsync, _ => true, TimeProvider.System, stop.Token)
        );

        Assert.Equal(holdsLock, await _vault.Backend.ListAsync(VaultFileKind.Index, default).AnyAsync());

        async Task<bool> UploadAndStopAsync(VaultLock held, CancellationToken token)
        {
            // The third pack needs the buffer of a finished one.
            var (content, random) = (new byte[1 << 20], new Random(1));
            while (await _vault.Backend.ListAsync(VaultFileKind.Pack, token).CountAsync(token) < 3)
            {
                random.NextBytes(content);
                await _vault.SaveAsync(BlobKind.Data, content, token);
            }

            await foreach (var entry in _vault.Backend.ListAsync(VaultFileKind.Lock, token).Where(_ => !holdsLock))
                await _vault.Backend.RemoveAsync(entry.File, token);
            await stop.CancelAsync();
            throw new OperationCanceledException(token);
        }
    }

    private Task<FileBackupOutcome> BackUpAsync(BackupSource[] sources) =>
        new FileBackup(_vault, TimeProvider.System).RunAsync(
            new()
            {
                Host = "a",
                Trees = new() { Sources = sources },
            },
            default
        );
}
