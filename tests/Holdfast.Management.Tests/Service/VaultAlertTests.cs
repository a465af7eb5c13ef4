namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class VaultAlertTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task A_rule_for_low_disk_space_covers_a_vault_until_it_is_removed()
    {
        await dev.RunAsync(0, "alert rule set space --trigger disk-low --threshold 100 --subject vault:*".Split(' '));

        await using (await KnownVault.CreateAsync(dev, "small"))
            await dev.Admin.AlertedAsync("space", "Vault small has");

        await ClosedAsync("space");
    }

    [Fact]
    public async Task The_alert_of_a_failed_restore_ends_when_it_is_repeated_successfully()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "restores");
        var (data, target) = (Path.Join(vault.Folder, "data"), Path.Join(vault.Folder, "target"));
        await File.WriteAllTextAsync(data, "content");
        await vault.RunAsync("backup", data);
        var request = new
        {
            vault = vault.Name,
            snapshot = (await vault.ListAsync())[0].Text("id"),
            target,
            node = (await dev.Admin.GetAsync("nodes"))[0].Text("name"),
        };
        Directory.CreateDirectory(target + vault.Folder);
        await File.WriteAllTextAsync(target + data, "in the way");
        var failed = (await dev.Admin.PostAsync("restores", request)).Text("job");
        await dev.Admin.AlertedAsync("job-failed", $"holdfast role delete {failed}");

        File.Delete(target + data);
        await dev.Admin.PostAsync("restores", request);

        await ClosedAsync("job-failed");
        Assert.Equal("content", await File.ReadAllTextAsync(target + data));
    }

    private async Task ClosedAsync(string rule) =>
        await dev.Admin.WaitForAsync($"alerts?rule={rule}", page => page.GetProperty("items").GetArrayLength() == 0);
}
