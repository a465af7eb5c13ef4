using Holdfast.Management.Tests.Service;

namespace Holdfast.Console.Tests;

/// <summary>The restore flow's methods for images and instant access. <see cref="RecoveryTests"/> starts the VM.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class RestoreMethodTests(Browser browser)
{
    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task An_image_is_restored_exported_and_served()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "images");
        var snapshot = await vault.BackUpImageAsync();
        var (image, target) = (Path.Join(vault.Folder, "disk.img"), Path.Join(vault.Folder, "copy"));
        await using var window = await browser.SignedInAsync();
        await window.GoAsync($"/restore/images/{snapshot}", "Restore");

        await window.PreviewAsync(vault.Folder, $"All data in {image} on");
        await window.CheckPageAsync("restore-image");
        await window.PreviewAsync(target);
        Assert.False(Path.Exists(target));
        await window.PressAsync("Restore");
        await window.ResultAsync();
        await RecoverySteps.RunAsync("cmp", image, target);

        await window.PressAsync("Restore more from this point");
        await window.ChooseMethodAsync("Export");
        await window.PreviewAsync(target, "is in use");
        await window.PreviewAsync($"{target}.qcow2");
        await window.PressAsync("Export");
        await window.ResultAsync();
        await RecoverySteps.RunAsync("qemu-img", "compare", "-F", "qcow2", image, $"{target}.qcow2");

        await window.PressAsync("Restore more from this point");
        await window.ChooseMethodAsync("iSCSI target");
        await window.Page.GetByLabel("No authentication").CheckAsync();
        await window.PreviewAsync(target: null);
        await UseRecoveryAsync(window, "Start iSCSI", async location =>
        {
            Assert.StartsWith("iscsi://127.", location, StringComparison.Ordinal);
            await window.CheckPageAsync("restore-recovery");
        });
    }

    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task Files_are_mounted_and_restored_instantly()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "trees");
        var file = Path.Join(vault.Folder, "key");
        await vault.RunAsync("backup", file);
        var snapshot = (await vault.ListAsync())[0].Text("id");
        await using var window = await browser.SignedInAsync();
        foreach (var (method, verb) in ((string, string)[])[("Mount", "Mount"), ("Instant restore", "Restore")])
        {
            var target = Path.Join(vault.Folder, verb);
            await window.GoAsync($"/restore/trees/{snapshot}", "Restore");
            await window.ChooseMethodAsync(method);
            await window.PreviewAsync(vault.Folder, "is in use");
            await window.PreviewAsync(target);
            await UseRecoveryAsync(window, verb, async _ =>
                Assert.Equal("a password", await File.ReadAllTextAsync(target + file))
            );
        }
    }

    private async Task UseRecoveryAsync(Window window, string verb, Func<string?, Task> use)
    {
        var api = browser.Service.Admin;
        await window.PressAsync(verb);
        await window.ArrivesAtAsync("/recoveries/[^/]*$");
        var id = window.Page.Url.Split('/')[^1];
        try
        {
            await use((await api.WaitForStateAsync(id, "running")).GetProperty("status").Text("location"));
            Assert.Empty(window.Faults);
        }
        finally
        {
            await api.PostAsync($"recoveries/{id}/discard", new { discardChanges = true });
        }
    }
}
