using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Fleet;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>The fleet pages, with the real fleet server and a real machine.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Fleet)]
public sealed class FleetTests(Browser browser) : IAsyncLifetime
{
    private const string Markup = "<img src=x onerror=alert(1)>.txt";

    // Its alerts and coverage gaps would disturb the other tests.
    private readonly DevService _dev = new();

    public Task InitializeAsync() => _dev.InitializeAsync();

    public Task DisposeAsync() => _dev.DisposeAsync();

    [ConsoleFact]
    [Slow]
    public async Task A_machine_is_added_backed_up_restored_and_deleted()
    {
        await using var fleet = new DevFleet(_dev);
        await using var window = await browser.OpenAsync(_dev);
        await window.SignInAsync("admin", DevService.AdminPassword);
        var data = Path.GetDirectoryName(fleet.WriteFile($"data/{Markup}", "content"))!;

        await SetUpServerAsync(window, fleet);
        await AddMachinesAsync(window, fleet);
        await CreatePolicyAsync(window, data);
        await window.GoAsync("/fleet/web1", "web1");
        await window.PressAsync("Back up now");
        await fleet.SucceedsOnAsync("web1", "fleet", "run");
        await window.PressAsync("Log");
        await Expect(window.Page.GetByRole(AriaRole.Dialog).Locator("pre")).ToBeVisibleAsync();
        await window.Page.Keyboard.PressAsync("Escape");
        await Expect(Link(window, "Browse")).ToBeVisibleAsync();
        await Expect(window.Page.GetByLabel("Snapshots, table")).ToContainTextAsync(new Regex(@"\d (Ki)?B\s*Kept"));
        await window.CheckLayoutAsync("fleet-machine");
        await RestoreAsync(window, fleet, data);

        await window.GoAsync("/fleet?sort=-size", "Fleet");
        await Expect(window.Page.GetByRole(AriaRole.Row).Nth(1)).ToContainTextAsync(new Regex("web1.*Active.*Met"));
        await window.CheckLayoutAsync("fleet-list");
        await window.GoAsync("/", "Overview");
        await window.SeesAsync("1 machine needs attention.");
        await window.CheckLayoutAsync("fleet-overview");
        await BrowseAsWindowsAsync(window, fleet);
        await RetireAsync(window);
        await SearchThousandAsync(window);
        Assert.Empty(window.Faults);
    }

    private static async Task SetUpServerAsync(Window window, DevFleet fleet)
    {
        await window.GoAsync("/fleet", "Fleet");
        await window.Page.GetByLabel("Directory for the backups").FillAsync(fleet.ServerPath);
        await window.Page.GetByLabel("Port", new() { Exact = true }).FillAsync($"{fleet.Port}");
        await window.CheckLayoutAsync("fleet-setup");
        await window.PressAsync("Create fleet server");
        await window.SeesAsync("No fleet machines yet.");
    }

    private static async Task AddMachinesAsync(Window window, DevFleet fleet)
    {
        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        await window.PressAsync("Add machine");
        await dialog.GetByPlaceholder("laptop-17").FillAsync("web1");
        await window.PressAsync("Create token");
        var token = (await dialog.Locator("pre").InnerTextAsync()).Split(' ')[^1].Trim('\'');
        await fleet.SucceedsOnAsync("web1", "fleet", "enroll", token, "--allow-restores");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Close" }).Last.ClickAsync();

        await window.PressAsync("Add machine");
        await dialog.GetByPlaceholder("laptop-17").FillAsync("pc7");
        await dialog.GetByLabel("Windows, with restic").CheckAsync();
        await dialog.GetByLabel("Path or URL of restic").FillAsync(@"C:\Tools\restic.exe");
        await dialog.GetByLabel("SHA-256 of that file").FillAsync(new string('a', 64));
        await window.CheckLayoutAsync("fleet-add");
        await window.PressAsync("Create token");
        var script = await window.Page.RunAndWaitForDownloadAsync(() =>
            window.PressAsync("Download holdfast-fleet.ps1")
        );
        Assert.Contains(fleet.Url, await File.ReadAllTextAsync(await script.PathAsync()), StringComparison.Ordinal);
        await window.CheckLayoutAsync("fleet-token");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Close" }).Last.ClickAsync();
    }

    private static async Task CreatePolicyAsync(Window window, string data)
    {
        var page = window.Page;
        await window.PressAsync("New fleet policy");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true }).FillAsync("web");
        await page.GetByPlaceholder("any, or a pattern").FillAsync("web*");
        await page.GetByPlaceholder("/home or").FillAsync(data);
        await page.Keyboard.PressAsync("Enter");
        await window.SeesAsync("matches 1 machine: web1");
        await window.CheckLayoutAsync("fleet-policy");
        await window.PressAsync("Apply");
        await window.HeadingAsync("Fleet");
    }

    private static async Task RestoreAsync(Window window, DevFleet fleet, string data)
    {
        var page = window.Page;
        await window.GoAsync("/restore", "Restore");
        await window.RestoreItem("web1").ClickAsync();
        await window.RestorePoint().ClickAsync();

        var file = await page.RunAndWaitForDownloadAsync(() => Link(window, $"Download {Markup}").ClickAsync());
        Assert.Equal("content", await File.ReadAllTextAsync(await file.PathAsync()));
        var folder = await page.RunAndWaitForDownloadAsync(() =>
            Link(window, "Download this directory as ZIP").ClickAsync()
        );
        await using (var archive = await ZipFile.OpenReadAsync(await folder.PathAsync()))
            Assert.Contains(archive.Entries, entry => entry.Length == "content".Length);
        await window.CheckLayoutAsync("fleet-snapshot");

        await page.GetByLabel($"Restore {Markup}").CheckAsync();
        await window.PreviewAsync(fleet.PathOf("restored"), "cannot be checked from here");
        await page.GetByText("Restore with a command instead").ClickAsync();
        await window.SeesAsync("holdfast fleet restore");
        await window.CheckPageAsync("fleet-restore");
        await window.ConfirmOverwriteAsync();
        await window.ResultAsync("Waiting for the next poll");
        await fleet.SucceedsOnAsync("web1", "fleet", "run");
        await window.ResultAsync();
        Assert.Equal("content", await File.ReadAllTextAsync(fleet.PathOf($"restored{data}/{Markup}")));
    }

    // No Windows runs here, so web1 saves a tree of the shape that restic saves there, and claims to be one.
    private static async Task BrowseAsWindowsAsync(Window window, DevFleet fleet)
    {
        fleet.WriteFile("drives/C/Users/report.txt", "text");
        var script = """
            cd "$1/../drives"; export HOLDFAST_FLEET="$1"; eval "$("$0" fleet env)"; "$0" backup C
            printf 'os windows\nclient restic\nversion <b>pc</b>\n' |
              curl -fsS --cacert "$1/ca.pem" -u "web1:$RESTIC_REST_PASSWORD" --data-binary @- "$2/v1/poll"
            """;
        var program = Path.Join(DevService.Root(), "dist", "holdfast");
        var result = await TestProcess.RunAsync("sh", "-ec", script, program, fleet.PathOf("web1"), fleet.Url);
        Assert.True(result.ExitCode == 0, result.Errors);

        await window.GoAsync("/fleet/web1", "web1");
        await window.SeesAsync("<b>pc</b>");
        await window.SeesAsync("Unreported");
        await Link(window, "Browse").ClickAsync();
        await window.PressAsync("C:/");
        await window.PressAsync("Users/");
        await Expect(Link(window, "Download report.txt")).ToBeVisibleAsync();
        Assert.StartsWith(
            @"C:\",
            await window.Page.GetByLabel("Target directory").InputValueAsync(),
            StringComparison.Ordinal
        );
        await window.CheckLayoutAsync("fleet-windows");
    }

    private static async Task RetireAsync(Window window)
    {
        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        await window.GoAsync("/fleet/web1", "web1");
        await window.PressAsync("Labels and quota");
        await dialog.GetByLabel("Quota (GiB)").FillAsync("2");
        await window.PressAsync("Save");
        await window.SeesAsync("of 2.00 GiB");
        var forget = window.Page.GetByRole(AriaRole.Button, new() { Name = "Forget snapshot" }).First;
        var label = (await forget.GetAttributeAsync("aria-label"))!;
        await forget.ClickAsync();
        await dialog.GetByLabel("to confirm").FillAsync(label[^8..]);
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Forget" }).ClickAsync();
        await Expect(window.Page.GetByLabel(label)).ToHaveCountAsync(0);
        await window.PressAsync("Revoke");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Revoke" }).ClickAsync();
        await window.PressAsync("Delete");
        await dialog.GetByLabel("to confirm").FillAsync("web1");
        await Wait.ForDataAsync(TryDeleteAsync, "the vault is no longer in use after the forget");
        await window.HeadingAsync("Fleet");
        await Expect(Link(window, "web1")).ToHaveCountAsync(0);

        async Task<bool> TryDeleteAsync()
        {
            var response = await window.Page.RunAndWaitForResponseAsync(
                () => dialog.GetByRole(AriaRole.Button, new() { Name = "Delete" }).ClickAsync(),
                response => response.Request.Method == "DELETE"
            );
            return response.Ok;
        }
    }

    // Enrolling them would take minutes, so the browser repeats the server's remaining machine.
    private async Task SearchThousandAsync(Window window)
    {
        var (page, status) = (window.Page, JsonNode.Parse((await _dev.Admin.GetAsync("fleet")).GetRawText())!);
        var machines = status["machines"]!.AsArray();
        while (machines.Count < 1000)
        {
            var copy = machines[0]!.DeepClone();
            (copy["name"], copy["vaultBytes"]) = ($"m{machines.Count}", machines.Count);
            machines.Add(copy);
        }

        await page.RouteAsync("**/api/v1/fleet", route =>
            route.FulfillAsync(new() { ContentType = "application/json", Body = status.ToJsonString() })
        );
        await window.GoAsync("/fleet?sort=-size", "Fleet");
        await Expect(page.GetByRole(AriaRole.Row).Nth(1)).ToContainTextAsync("m999");
        await Expect(page.GetByRole(AriaRole.Row)).ToHaveCountAsync(1 + 100);
        await page.GetByPlaceholder("Filter").FillAsync("m12");
        await window.SeesAsync("11 of 1000");
        await window.KeepAsync("fleet-thousand");
    }

    private static ILocator Link(Window window, string name) =>
        window.Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true }).First;
}
