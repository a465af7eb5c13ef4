using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class RecoveryTests(Browser browser)
{
    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task A_virtual_machine_is_started_from_a_snapshot_used_and_discarded()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "machines");
        var snapshot = await vault.BackUpImageAsync();
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/snapshots", "Snapshots");

        await page.GetByLabel($"Restore from {snapshot[..8]}").ClickAsync();
        await window.ChooseMethodAsync("Virtual machine");
        await page.GetByLabel("Memory").FillAsync("32M");
        await window.PreviewAsync(target: null, "without a network");
        await window.KeepAsync("recovery-start-vm");
        await window.PressAsync("Start VM");

        await page.WaitForFunctionAsync("() => document.querySelector('.vm-screen img')?.naturalWidth > 0");
        var name = await page.GetByRole(AriaRole.Heading, new() { Level = 1 }).InnerTextAsync();
        var typed = page.WaitForResponseAsync(response => response.Request.PostData?.Contains("ret") == true);
        await page.GetByRole(AriaRole.Application).PressSequentiallyAsync("k");
        await page.Keyboard.PressAsync("Enter");
        Assert.True((await typed).Ok);
        await browser.Service.Admin.PostAsync($"recoveries/{name}/keys", new { text = "typed-secret" });
        Assert.Empty(await window.AxeFaultsAsync());
        await window.KeepAsync("recovery-vm");
        await window.GoAsync("/recoveries", "Recoveries");
        await window.PressAsync($"Stop {name}");
        await window.PressAsync("Stop");
        await window.SeesAsync("Stopped");
        await window.KeepAsync("recovery-list");

        // Whether a stopped machine has changes is unknown.
        await window.PressAsync($"Discard {name}");
        await Assertions
            .Expect(page.GetByRole(AriaRole.Button, new() { Name = "Discard changes" }))
            .ToBeDisabledAsync();
        await page.GetByLabel("to confirm").FillAsync(name);
        await window.KeepAsync("recovery-discard");
        await window.PressAsync("Discard changes");
        await window.SeesAsync("No recoveries.");

        Assert.Null(await browser.Service.FileWithAsync("typed-secret"));
        Assert.NotNull(await browser.Service.FileWithAsync($"admin used the keyboard of {name}"));
        await browser.Service.StartHelperAsync(vault, snapshot);
        await window.GoAsync($"/restore/machines/{snapshot}?inside=true", "Restore");

        // The helper VM may be emulated, and its first start also builds its appliance.
        await Assertions.Expect(page.GetByText("note.txt").First).ToBeVisibleAsync(new() { Timeout = 300_000 });
        await window.KeepAsync("recovery-inside");
        Assert.Empty(window.Faults);
    }
}
