using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Cli.Tests.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Tests.DryRuns;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class VaultDryRunTests : FileCommandTest
{
    [Theory]
    [InlineData("forget --keep-last 1 --prune", "1 snapshot would be forgotten")]
    [InlineData("tag --add audit latest", "from [] to [audit]")]
    [InlineData("restore latest:~/data --target ~/out --delete", "extra")]
    [InlineData("dump latest ~/data/a --target ~/out/extra", "Would overwrite")]
    [InlineData("sync run ~/data ~/out", "a")]
    public async Task A_dry_run_describes_the_change_and_only_the_real_run_makes_it(string line, string expected)
    {
        await SucceedsAsync("backup", Data);
        Scratch.Write("data/a", "second");
        await SucceedsAsync("backup", Data);
        Scratch.Write("out/extra", "keep");

        await AssertOnlyRealRunChangesAsync(line, expected);
    }

    [Fact]
    public async Task Dry_run_wins_over_apply()
    {
        await SucceedsAsync("backup", Data);
        File.Delete(Directory.GetFiles(Scratch["vault/index"]).Single());

        await AssertOnlyRealRunChangesAsync("vault repair index --apply", "--apply");
    }

    [Fact]
    public async Task A_dry_run_keeps_keys_and_locks()
    {
        using var password = new VaultPassword("secret");
        using var other = new VaultPassword("other");
        await using var backend = new DirectoryBackend(Scratch.Vault);
        await using var vault = await VaultRepository.OpenAsync(backend, password, new(), default);
        var key = await vault.Keys.AddAsync(other, new(1024, 8, 1), default);

        await AssertUnchangedAsync(
            ["key", "passwd", "--new-password-file", Scratch["data/a"]],
            vault.Keys.Current[..10]
        );
        await AssertOnlyRealRunChangesAsync($"key remove {key}", key[..10]);
        await FailsAsync("vault.key-missing", "key", "remove", key, "--dry-run");
        await FailsAsync("vault.key-in-use", "key", "remove", vault.Keys.Current, "--dry-run");
        await FailsAsync("vault.key-in-use", "key", "remove", vault.Keys.Current, "--yes");

        await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, default);
        await AssertUnchangedAsync(["unlock"], "No lock would be removed");
        await AssertOnlyRealRunChangesAsync("unlock --remove-all", $"process {Environment.ProcessId}");
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_dry_run_keeps_a_disk_image_and_yes_does_not_replace_overwrite()
    {
        var source = Scratch.Write("source.img", new string('s', 1 << 20));
        var target = Scratch.Write("target.img", new string('t', 1 << 20));
        await SucceedsAsync("backup", "--image", source);
        string[] export = ["export", "latest", "--format", "raw", "--target", target];

        await FailsAsync("export.target-exists", [.. export, "--dry-run"]);
        await FailsAsync("export.target-exists", [.. export, "--yes"]);
        await AssertUnchangedAsync(["restore", "latest", "--target", target], "Would overwrite");
        await AssertUnchangedAsync([.. export, "--overwrite"], "Would overwrite");
        await AssertOnlyRealRunChangesAsync($"recover copy-disk {source} {target} --overwrite", "Would overwrite");
    }

    private async Task AssertOnlyRealRunChangesAsync(string line, string expected)
    {
        var arguments = line.Replace("~", Scratch.Folder, StringComparison.Ordinal).Split(' ');
        await AssertUnchangedAsync(arguments, expected);

        var before = HashFiles();
        await SucceedsAsync([.. arguments, "--yes"]);
        Assert.NotEqual(before, HashFiles());
    }

    private async Task AssertUnchangedAsync(string[] arguments, string expected)
    {
        var before = HashFiles();

        var text = await SucceedsAsync([.. arguments, "--dry-run", "--yes"]);
        var json = await SucceedsAsync([.. arguments, "--dry-run", "--json"]);

        Assert.Contains(expected, text.Out, StringComparison.Ordinal);
        Assert.NotEmpty(json.Lines);
        Assert.All(json.Lines, line => Assert.Equal(JsonValueKind.Object, JsonElement.Parse(line).ValueKind));
        Assert.Equal(before, HashFiles());
    }

    private string[] HashFiles() =>
        [
            .. FilesIn("")
                .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(Scratch[file])))}"),
        ];
}
