using System.Text.Json;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class DamagedCopyTests
{
    [Theory]
    [InlineData("missing", 3, "vault.file-missing")]
    [InlineData("truncated", 4, "vault.damaged")]
    [InlineData("altered", 4, "blob.damaged")]
    [InlineData("unindexed", 3, "blob.missing")]
    public async Task A_copy_skips_every_snapshot_that_needs_a_damaged_pack_and_then_fails(
        string damage,
        int exitCode,
        string code
    )
    {
        using var source = await ScratchVault.MakeAsync();
        using var target = await ScratchVault.MakeAsync();
        var bytes = new byte[100_000];
        new Random(26).NextBytes(bytes);
        source.Write("data/old/file", Convert.ToBase64String(bytes));
        source.Restic("backup", "data", "--tag=damaged");
        var pack = new DirectoryInfo(Path.Join(source.Vault, "data"))
            .GetFiles("*", SearchOption.AllDirectories)
            .MaxBy(file => file.Length)!;

        // The second snapshot shares the tree of data/old with the first. The third needs nothing from the pack.
        source.Write("data/new", "saved");
        source.Restic("backup", "data", "--tag=damaged");
        source.Restic("backup", "data", "--tag=intact", "--exclude=old");
        Damage(source, pack.FullName, damage);
        var password = source.Write("password", "secret");

        var copy = await target.RunAsync(
            "vault",
            "copy",
            "--from-vault",
            source.Vault,
            "--from-password-file",
            password
        );

        Assert.Contains($"[{code}]", copy.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, copy.Exit);
        Assert.Contains("2 damaged snapshots were not copied", copy.Error, StringComparison.Ordinal);
        Assert.Equal(
            2,
            copy.Error.Split('\n')
                .Count(line => line.Contains("is damaged and was not copied", StringComparison.Ordinal))
        );
        using var copied = JsonDocument.Parse(target.Restic("snapshots", "--json"));
        Assert.Equal("intact", Assert.Single(copied.RootElement.EnumerateArray()).GetProperty("tags")[0].GetString());
        Assert.Equal("saved", target.Restic("dump", "latest", "/data/new"));
        target.Restic("check", "--read-data");
    }

    private static void Damage(ScratchVault vault, string pack, string damage)
    {
        var content = File.ReadAllBytes(pack);
        File.Delete(pack);
        content[100] ^= 1;
        if (damage is "truncated" or "altered")
            File.WriteAllBytes(pack, damage == "altered" ? content : content[..50]);
        if (damage == "unindexed")
            vault.Restic("rebuild-index");
    }
}
