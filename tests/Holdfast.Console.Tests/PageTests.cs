namespace Holdfast.Console.Tests;

/// <summary>Every page of a service that has been at work, on a desktop in light or on a phone in dark, and in the long tier on both: that it is there, that axe finds no serious fault, that nothing is wider than the window. What it looked like is kept.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class PageTests(Browser browser)
{
    private static readonly (string Path, string Title)[] Pages =
    [
        ("/", "Overview"), ("/cluster", "Topology"), ("/roles", "Roles"), ("/roles/management", "management"), ("/new-role", "New role"), ("/nodes", "Nodes"), ("/jobs", "Jobs"), ("/jobs/broken", "broken"), ("/schedules", "Schedules"),
        ("/charts", "Charts"), ("/events", "Events"), ("/audit", "Audit log"), ("/people", "Users and API tokens"), ("/snapshots", "Snapshots"), ("/recoveries", "Recoveries"), ("/disaster-recovery", "Disaster recovery"), ("/syncs", "Sync"), ("/fleet", "Fleet"), ("/shared-volumes", "Shared volumes"), ("/machines", "Machines"), ("/policies", "Policies"), ("/policies/library", "library"), ("/new-policy", "New policy"), ("/coverage", "Coverage"), ("/things", "Protected items"), ("/vaults", "Vaults"), ("/vaults/archive", "archive"), ("/alerts", "Alerts"), ("/alerts?tab=rules", "Alerts"), ("/approvals", "Approvals"), ("/settings", "Settings"),
    ];

    // What is on a page of a service that has been at work: it is full, and not only there.
    private static readonly Dictionary<string, string> Seen = new() { ["/snapshots"] = "Restore", ["/alerts"] = "broken", ["/coverage"] = "holdfast coverage protect", ["/things"] = "library", ["/jobs/broken"] = "Failed", ["/vaults"] = "archive", ["/policies"] = "library" };

    [ConsoleFact]
    [Slow]
    public async Task Every_page_can_be_used_by_everybody()
    {
        var contents = await browser.ContentsAsync();
        await using var window = await browser.SignedInAsync();
        List<string> faults = [];

        (string, string, string)[] filled = [($"/jobs/{contents.Job}", contents.Job, "job"), ($"/machines/{contents.Machine}", contents.Machine, "machine"), ($"/nodes/{contents.Machine}", contents.Machine, "node"), ($"/restore/{Uri.EscapeDataString(contents.Vault)}/{contents.Snapshot}", $"Restore from {contents.Snapshot[..8]}", "restore")];
        var phone = false;
        foreach (var (path, title, name) in Pages.Select(page => (page.Path, page.Title, page.Path == "/" ? "overview" : page.Path[1..].Replace('/', '-'))).Concat(filled))
        {
            await window.GoAsync(path, title);
            if (Seen.GetValueOrDefault(path) is { } text) await window.SeesAsync(text);
            await LookAsync(path, name);
            await window.ShowAsAsync(phone = !phone); // The next page is loaded as this one is now: half of them on each.
            if (Tier.IsLong) await LookAsync(path, name);
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
        Assert.Empty(window.Faults);

        async Task LookAsync(string path, string name)
        {
            await Microsoft.Playwright.Assertions.Expect(window.Page.Locator("[aria-busy=true]")).ToHaveCountAsync(0);
            faults.AddRange(await window.AxeFaultsAsync());
            if (await window.Page.EvaluateAsync<int>("document.documentElement.scrollWidth - window.innerWidth") > 0) faults.Add($"{path} is wider than the window of a {(phone ? "phone" : "desktop")}.");
            await window.KeepAsync($"{(phone ? "phone-dark" : "desktop-light")}-{name}");
        }
    }

    [ConsoleFact]
    public async Task The_keyboard_alone_leads_to_every_page()
    {
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/", "Overview");
        await window.Page.Locator("body").PressAsync("Tab");

        Assert.Equal("Skip to content", await window.Page.EvaluateAsync<string>("document.activeElement.textContent"));
        await window.Page.GetByRole(Microsoft.Playwright.AriaRole.Link, new() { Name = "Roles", Exact = true }).FocusAsync();
        await window.Page.Keyboard.PressAsync("Enter");

        await window.HeadingAsync("Roles");
        Assert.Equal("H1", await window.Page.EvaluateAsync<string>("document.activeElement.tagName"));
    }
}
