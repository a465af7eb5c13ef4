using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class RerunTests(Browser browser)
{
    [ConsoleFact]
    [Slow]
    public async Task A_restore_job_overwrites_again_only_after_a_confirmation()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "rerun");
        await File.WriteAllTextAsync($"{vault.Folder}/file", "saved");
        await vault.RunAsync("backup", "file");
        var target = $"{vault.Folder}/out";
        await browser.Service.Admin.ApplyAsync(
            $$"""
            { kind: Job, name: rerun, run: restore, vault: {{vault.Location}}, password-file: {{vault.Folder}}/key,
              snapshot: latest, target: {{target}}, overwrite: on, user: {{Environment.UserName}} }
            """
        );
        await using var window = await browser.SignedInAsync();
        var completed = Assertions.Expect(window.Page.GetByLabel("Recent runs, table").GetByText("Completed"));
        await window.GoAsync("/jobs/rerun", "rerun");
        await window.PressAsync("Run now");
        await completed.ToHaveCountAsync(1, new() { Timeout = 90_000 });
        await File.WriteAllTextAsync($"{target}/file", "edited");

        await window.PressAsync("Run now");

        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        await Assertions.Expect(dialog).ToContainTextAsync(target);
        Assert.Equal("edited", await File.ReadAllTextAsync($"{target}/file"));
        await dialog.GetByRole(AriaRole.Textbox).FillAsync("rerun");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Overwrite" }).ClickAsync();
        await completed.ToHaveCountAsync(2, new() { Timeout = 90_000 });
        Assert.Equal("saved", await File.ReadAllTextAsync($"{target}/file"));
    }
}
