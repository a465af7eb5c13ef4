using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SyncTests(Browser browser)
{
    private const string Markup = "<img src=x onerror=alert(1)>.txt";

    private ApiClient Api => browser.Service.Admin;

    [ConsoleFact]
    [Slow]
    public async Task A_sync_is_created_with_a_preview_and_loses_nothing_to_a_conflict_or_a_mass_deletion()
    {
        using var folders = new SyncFolders();
        await File.WriteAllTextAsync(folders.Hq(Markup), "markup");
        await RecoverySteps.RunAsync("sh", "-c", """echo latin > "$0/$(printf 'caf\351')" """, folders.Hq());
        await using var window = await browser.SignedInAsync();
        try
        {
            await CreateAsync(window, folders);
            await ConflictAsync(window, folders);
            await BrakeAsync(window, folders);
            await UndoAsync(window, folders);
            await EditAndDeleteAsync(window);
        }
        finally
        {
            (await Api.SendAsync(HttpMethod.Delete, "syncs/projects")).Dispose();
            await Api.WaitForAsync("syncs", list => list.GetProperty("syncs").GetArrayLength() == 0);
            await Api.WaitForAsync("alerts?subject=sync:projects", page =>
                page.GetProperty("items").GetArrayLength() == 0
            );
            await RecoverySteps.RunAsync("rm", "-rf", folders.Hq(), folders.Branch()); // .NET needs UTF-8 names.
        }

        Assert.Empty(window.Faults);
    }

    private async Task CreateAsync(Window window, SyncFolders folders)
    {
        var page = window.Page;
        var node = (await Api.GetAsync("cluster")).Text("answeredBy")!;
        await window.GoAsync("/syncs", "Sync");
        await window.PressAsync("New sync");
        await page.GetByPlaceholder("projects").FillAsync("projects");
        await ChooseAsync(page.GetByRole(AriaRole.Textbox, new() { Name = "Rule" }), "Multi-way");
        foreach (var (position, name, directory) in new[] { (1, "hq", folders.Hq()), (2, "branch", folders.Branch()) })
        {
            var endpoint = page.GetByRole(AriaRole.Group, new() { Name = $"Endpoint {position}" });
            await endpoint.GetByLabel("Endpoint name").FillAsync(name);
            await ChooseAsync(endpoint.GetByLabel("Machine or role"), node);
            await endpoint.GetByLabel("Directory").FillAsync(directory);
            await endpoint.GetByLabel("Run as").FillAsync(Environment.UserName);
        }

        await window.CheckLayoutAsync("sync-endpoints");
        await window.PressAsync("Next");
        await page.GetByLabel("Keep versions for").FillAsync("7d");
        await window.CheckLayoutAsync("sync-options");
        await window.PressAsync("Next");
        await window.PressAsync("Test connection");
        await window.SeesAsync("All checks passed");
        await window.PressAsync("Preview changes");
        await window.SeesAsync(Markup);
        await window.SeesAsync(@"caf\xe9");
        await window.CheckLayoutAsync("sync-preview");
        Assert.Empty(Directory.GetFileSystemEntries(folders.Branch()));

        await window.PressAsync("Save");
        await window.HeadingAsync("projects");
        await SyncFolders.WaitForAsync(folders.Branch("plan.txt"), "first");
        await window.SeesAsync("up to date");
    }

    private async Task ConflictAsync(Window window, SyncFolders folders)
    {
        await window.PressAsync("Pause projects");
        await SyncFolders.WaitForPauseAsync(Api, "projects");
        await File.WriteAllTextAsync(folders.Hq("plan.txt"), "edited at hq");
        await File.WriteAllTextAsync(folders.Branch("plan.txt"), "edited at the branch");
        await window.PressAsync("Resume projects");

        var conflicts = window.Page.GetByRole(AriaRole.Table, new() { Name = "Conflicts" });
        await Assertions.Expect(conflicts).ToContainTextAsync("plan.txt");
    }

    private async Task BrakeAsync(Window window, SyncFolders folders)
    {
        await Api.WaitForAsync("syncs/projects", detail => detail.GetProperty("sync").Text("state") == "idle");
        folders.RemoveReports();
        var held = window.Page.GetByRole(AriaRole.Region, new() { Name = "Held changes" });
        await Assertions.Expect(held).ToContainTextAsync("reports/0.txt");
        await window.CheckPageAsync("sync-held");
        Assert.Equal(SyncFolders.Reports, Directory.GetFiles(folders.Branch("reports")).Length);

        await Api.SetAsync(HttpMethod.Put, "people/sonja", new { level = "viewer", password = "only looking here" });
        await using (var viewer = await browser.OpenAsync())
        {
            await viewer.SignInAsync("sonja", "only looking here");
            await viewer.GoAsync("/syncs/projects", "projects");
            await viewer.SeesAsync("reports/0.txt");
            await Assertions.Expect(viewer.Page.Locator("main").GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
        }

        await window.PressAsync("Confirm…");
        await window.Page.GetByLabel("to confirm").FillAsync("projects");
        await window.PressAsync("Apply changes");
        await SyncFolders.WaitForAsync(folders.Branch("reports/7.txt"), null);
        await Assertions.Expect(held).ToBeHiddenAsync();
        await Api.WaitForAsync("syncs/projects", detail => detail.GetProperty("sync").Text("state") == "idle");
    }

    private static async Task UndoAsync(Window window, SyncFolders folders)
    {
        var page = window.Page;
        await page.GetByRole(AriaRole.Tab, new() { Name = "Kept versions" }).ClickAsync();
        await ChooseAsync(page.GetByRole(AriaRole.Textbox, new() { Name = "Endpoint" }), "branch");
        await window.SeesAsync("reports/7.txt");
        await window.CheckLayoutAsync("sync-versions");
        await window.PressAsync("Restore reports/7.txt");
        var files = page.GetByRole(AriaRole.Table, new() { Name = "Files to restore" });
        await Assertions.Expect(files).ToContainTextAsync("reports/7.txt");
        await window.KeepAsync("sync-undo");
        await window.PressAsync("Restore");

        await SyncFolders.WaitForAsync(folders.Hq("reports/7.txt"), "report 7");
        Assert.False(File.Exists(folders.Branch("reports/8.txt")));
    }

    private async Task EditAndDeleteAsync(Window window)
    {
        await Api.ApplyAsync((await Api.GetAsync("syncs/projects")).Text("declaration") + "blackout: [2001-01-01]\n");
        await window.GoAsync("/syncs", "Sync");
        await window.SeesAsync("hq ↔ branch");
        await window.CheckPageAsync("sync-list");
        await window.GoAsync("/syncs/projects/edit", "Edit projects");
        await window.CheckPageAsync("sync-edit");
        await window.PressAsync("Next");
        await window.Page.GetByLabel("Bandwidth limit").FillAsync("10MiB");
        await window.PressAsync("Next");
        await window.SeesAsync("+ syncs.projects.bandwidth");
        await window.PressAsync("Save");
        await window.HeadingAsync("projects");

        var declaration = (await Api.GetAsync("syncs/projects")).Text("declaration");
        Assert.All(["10MiB", "7d", "2001-01-01"], (string value) => Assert.Contains(value, declaration));

        await window.PressAsync("Delete…");
        await window.Page.GetByLabel("to confirm").FillAsync("projects");
        await window.PressAsync("Delete");
        await window.SeesAsync("No syncs yet.");
    }

    private static async Task ChooseAsync(ILocator select, string option)
    {
        await select.ClickAsync();
        await select.Page.GetByRole(AriaRole.Option, new() { Name = option, Exact = true }).ClickAsync();
    }
}
