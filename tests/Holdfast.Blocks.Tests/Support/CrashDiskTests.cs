namespace Holdfast.Blocks.Tests.Support;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class CrashDiskTests
{
    [RootFact]
    public async Task Synced_data_is_readable_after_a_power_cut_while_another_namespace_has_the_mount()
    {
        using var workspace = await Workspace.CreateAsync();
        var disk = await CrashDisk.CreateAsync(workspace);
        await File.WriteAllTextAsync(workspace["disk/synced"], "kept");
        (await workspace.RunAsync("sync", "--file-system", workspace["disk"])).Succeeded();
        await workspace
            .Start("unshare", "--mount", "sh", "-c", Workspace.DropRecoveries + "echo ready; exec sleep 600")
            .WaitForOutputAsync("ready");

        disk.PowerOff();
        await disk.PowerOnAsync();

        Assert.Equal("kept", await File.ReadAllTextAsync(workspace["disk/synced"]));
    }
}
