using Holdfast.Vault.Backends;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class RcloneBackendTests : BackendContract, IDisposable
{
    private readonly ProgramVault _vault = new("rclone");

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task What_an_interrupted_upload_left_is_replaced()
    {
        foreach (var length in (int[])[10, 1000])
        {
            var (file, content) = Make(VaultFileKind.Index, 1000);
            await File.WriteAllBytesAsync(_vault[file], new byte[length]);

            await Backend.SaveAsync(file, content, Never);

            Assert.Equal(content, await File.ReadAllBytesAsync(_vault[file]));
        }
    }

    [Fact]
    public async Task Prune_refuses_a_vault_whose_snapshots_directory_is_lost()
    {
        await using var vault = await TestVault.InitAsync(Backend);
        await TestVault.BackUpAsync(vault, DateTimeOffset.UnixEpoch, TestVault.Piece(1));
        Directory.Move(_vault["vault/snapshots"], _vault["elsewhere"]);

        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            new Pruner(vault, TimeProvider.System).PreviewAsync(new(), [], Never)
        );

        Assert.Equal("prune.no-snapshots", error.Code);
    }

    [Fact]
    public async Task An_upload_that_is_cancelled_halfway_is_removed()
    {
        var (file, content) = Make(VaultFileKind.Index, 8 << 20);
        await using var slow = _vault.Open("exec $SERVER --bwlimit 100k");
        using var cancel = new CancellationTokenSource();
        var save = slow.SaveAsync(file, content, cancel.Token);
        await Wait.ForDataAsync(() => File.Exists(_vault[file]));

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => save);
        Assert.False(File.Exists(_vault[file]));
    }

    [Fact]
    public async Task A_file_that_is_listed_but_answered_with_404_is_not_missing()
    {
        var (file, content) = Make(VaultFileKind.Pack, 100);
        await Backend.SaveAsync(file, content, Never);
        File.SetUnixFileMode(_vault[file], UnixFileMode.None);
        await using var backend = _vault.Open(ProgramVault.Unprivileged);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => backend.LoadAsync(file, Never));

        Assert.Equal("vault.unreachable", error.Code);
        Assert.Equal(100, await backend.LengthAsync(file, Never));
    }

    [Fact]
    public async Task A_removal_that_is_answered_with_404_must_be_confirmed()
    {
        var (file, content) = Make(VaultFileKind.Index, 100);
        await Backend.SaveAsync(file, content, Never);
        var mode = File.GetUnixFileMode(_vault["vault/index"]);
        File.SetUnixFileMode(_vault["vault/index"], UnixFileMode.None);
        await using var backend = _vault.Open(ProgramVault.Unprivileged);

        var error = await Record.ExceptionAsync(() => backend.RemoveAsync(file, Never));

        File.SetUnixFileMode(_vault["vault/index"], mode);
        Assert.IsType<HoldfastException>(error);
    }

    [Fact]
    public async Task An_unknown_remote_is_final_and_quotes_rclone()
    {
        var options = new VaultConnectOptions { Programs = new() { RcloneProgram = ["rclone", "--config=/dev/null"] } };
        await using var backend = VaultBackends.Open(VaultUrl.Parse("rclone:typo:vault"), options);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => backend.LoadAsync(VaultFile.Config, Never));

        Assert.Equal("vault.program-failed", error.Code);
        Assert.Contains("didn't find section in config file", error.Message, StringComparison.Ordinal);
    }

    protected override Task<IVaultBackend> OpenAsync() => Task.FromResult(_vault.Open());
}
