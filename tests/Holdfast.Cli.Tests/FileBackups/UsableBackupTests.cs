using Holdfast.Protection.Tests.Machines;

namespace Holdfast.Cli.Tests.FileBackups;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class UsableBackupTests : IAsyncLifetime
{
    private ScratchVault _vault = null!;

    public async Task InitializeAsync() => _vault = await ScratchVault.MakeAsync();

    public Task DisposeAsync()
    {
        _vault.Dispose();
        return Task.CompletedTask;
    }

    [RootFact]
    public async Task A_symlink_keeps_its_own_extended_attributes()
    {
        _vault.Write("data/file", "text");
        File.CreateSymbolicLink(_vault["data/link"], "file");
        _vault.Run("setfattr", "-h", "-n", "trusted.label", "-v", "of-the-link", "data/link");

        Assert.Equal(0, (await _vault.RunAsync("backup", _vault["data"])).Exit);
        Assert.Equal(
            0,
            (await _vault.RunAsync("restore", $"latest:{_vault["data"]}", "--target", _vault["back"])).Exit
        );

        Assert.Contains("of-the-link", _vault.Run("getfattr", "-hd", "-m", "trusted", "back/link"));
        Assert.Equal("", _vault.Run("getfattr", "-hd", "-m", "trusted", "back/file"));
    }

    [RootFact]
    public async Task An_image_without_a_snapshot_is_incomplete_only_while_it_is_open_for_writing()
    {
        using var noReflinks = LoopVolume.Ext4();
        using var running = LoopVolume.Make("16", "mkfs.ext4", "-q", "-F");
        var image = $"{noReflinks.Mount}/disk.img";
        LoopVolume.Run("cp", running.Image, image); // Its file system is not clean.

        using (var writer = TestProcess.Start("sh", "-c", $"exec 3>>{image}; echo open; exec sleep 600"))
        {
            await writer.WaitForOutputAsync("open");
            var written = await _vault.RunAsync("backup", "--image", image);
            Assert.True(written.Exit == 4 && written.Error.Contains("is open for writing"), written.ToString());
        }

        var still = await _vault.RunAsync("backup", "--image", image);
        Assert.True(still.Exit == 0, still.ToString());
    }

    [RootFact]
    public async Task An_image_that_holds_a_stopped_instant_restore_is_incomplete()
    {
        using var disk = LoopVolume.Make("16", "mkfs.ext4", "-q", "-F");
        Directory.CreateDirectory($"{disk.Mount}/shop/{Protection.Restores.UnfinishedRestore.DirectoryName}");

        var ran = await _vault.RunAsync("backup", "--image", disk.Image);

        Assert.True(ran.Exit == 4 && ran.Error.Contains($"instant restore {disk.Mount}/shop"), ran.ToString());
    }

    [Theory]
    [InlineData("ln -s vault other", false)]
    [InlineData("cp -a vault other", true)]
    public async Task Only_a_duplicate_of_a_vault_is_a_second_copy(string command, bool isCopy)
    {
        _vault.Run("sh", "-c", command);
        await _vault.RunAsync("backup", _vault.Write("file", "text"));
        var password = _vault.Write("password", "secret");
        File.SetUnixFileMode(password, UnixFileMode.UserRead);

        var ran = await _vault.RunAsync([
            "copy",
            "--vault",
            _vault["other"],
            "--from-vault",
            _vault.Vault,
            "--from-password-file",
            password,
        ]);

        Assert.True((ran.Exit == 0) == isCopy && ran.Error.Contains("copy.same-vault") != isCopy, ran.ToString());
        Assert.Single(Directory.GetFiles(_vault["other/snapshots"]));
    }
}
