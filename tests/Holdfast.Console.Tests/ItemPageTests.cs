using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Contracts.Coverage;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>The list of items, and an item's page. Each test has its own cluster.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ItemPageTests(Browser browser) : IAsyncLifetime
{
    private readonly PolicySite _site = new(browser);

    private Window Window => _site.Window;

    private ILocator Points => Window.Page.GetByLabel("Restore points, table").Locator("tbody tr");

    public Task InitializeAsync() => _site.InitializeAsync();

    public Task DisposeAsync() => _site.DisposeAsync();

    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task Four_actions_lead_from_a_suspect_backups_alert_to_the_point_before_it_restored()
    {
        await _site.BackUpSuspectChangeAsync();

        // The alert's rule waits half a minute from the listing that shows the change.
        await _site.Vault.ListAsync();
        await Wait.ForValueAsync(
            () => _site.Service.Admin.GetAsync("alerts"),
            alerts => alerts.GetRawText().Contains("/suspect-change", StringComparison.Ordinal)
        );
        await Window.GoAsync("/alerts", "Alerts");
        var alert = Window.Page.GetByRole(AriaRole.Row).Filter(new() { HasText = "as if it had been encrypted" });
        var actions = new ActionCounter();

        await actions.ClickAsync(alert.GetByRole(AriaRole.Link, new() { Name = "Open the item" }));
        await Expect(Points.Locator("[data-label=State] .badge")).ToHaveTextAsync(["Suspect", "Sound"]);
        await Window.CheckPageAsync("item-suspect");
        await actions.ClickAsync(Window.Control(AriaRole.Button, "Restore the point before the change"));
        await actions.ClickAsync(Window.Control(AriaRole.Button, "Preview"));
        var target = await Window.Control(AriaRole.Textbox, "Target directory").InputValueAsync();
        Assert.False(Path.Exists(target));
        try
        {
            await actions.ClickAsync(Window.Control(AriaRole.Button, "Restore"));
            await Window.ResultAsync();
            Assert.Equal("7", (await File.ReadAllTextAsync($"{target}{_site.Data}/7")).TrimEnd());
        }
        finally
        {
            if (Directory.Exists(target))
                Directory.Delete(target, recursive: true);
        }

        Assert.Equal(4, actions.Count);
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task Each_vault_has_a_lane_and_a_point_shows_its_changes_and_is_tested()
    {
        await using var cloud = await KnownVault.CreateAsync(_site.Service, "cloud");
        var scratch = Directory.CreateDirectory(Path.Join(_site.Vault.Folder, "scratch")).FullName;
        await _site.ApplyPolicyAsync(
            "daily",
            $", copies: [{{ vault: cloud, schedule: on-demand }}], "
                + $"verification: {{ verify: 0 4 1 1 *, scratch: {scratch} }}"
        );
        await _site.RunAsync("backup");
        await _site.RunAsync("copy");
        await File.WriteAllTextAsync($"{_site.Data}/<b>new", "added");
        await _site.RunAsync("backup");
        await Window.GoAsync("/things?policy=daily", "Items");
        await Expect(Window.Page.GetByLabel("Items, table").Locator("tbody tr")).ToHaveCountAsync(1);

        await Window.Page.GetByRole(AriaRole.Link, new() { Name = _site.Data }).ClickAsync();

        var marks = Window.Control(AriaRole.Group, "Vault office").GetByRole(AriaRole.Button);
        await Expect(marks).ToHaveCountAsync(2);
        await Expect(Window.Control(AriaRole.Group, "Vault cloud").GetByRole(AriaRole.Button)).ToHaveCountAsync(1);
        await Expect(Points).ToHaveCountAsync(3);
        await Window.CheckPageAsync("item-lanes");
        await marks.Last.ClickAsync();
        await Expect(Points).ToHaveCountAsync(1);
        await Points.GetByText("Changes").ClickAsync();
        var changes = Window.Page.GetByLabel("Changed files, table").Locator("tbody tr");
        await Expect(changes).ToHaveTextAsync([$"Added{_site.Data}/<b>new"]);
        await Window.CheckLayoutAsync("item-changes");
        await Window.Page.Keyboard.PressAsync("Escape");
        await Points.GetByText("Test", new() { Exact = true }).ClickAsync();
        await Window.SeesAsync("Completed");
        await Window.Page.GoBackAsync();
        await Expect(Points.Locator("[data-label=Verified] time")).ToBeVisibleAsync();
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_timeline_draws_and_explains_a_log_its_gap_and_a_fork()
    {
        await _site.RunAsync("backup");
        await Window.GoAsync("/items?kind=directory", "Items");
        await Window.Page.GetByRole(AriaRole.Link, new() { Name = _site.Data }).ClickAsync();
        await Expect(Points).ToHaveCountAsync(1);
        var query = new Uri(Window.Page.Url).Query;
        var item = JsonNode.Parse((await _site.Service.Admin.GetAsync($"coverage/item{query}")).GetRawText())!;
        var start = TimeProvider.System.GetUtcNow().AddHours(-10);
        LogPeriod[] logs = [new(start, start.AddHours(3), null), new(start.AddHours(3), start.AddHours(4), "<b>lost")];
        TimelineFork[] forks = [new(start.AddHours(6), start.AddHours(8))];
        item["lanes"]![0]!["points"]![0]!["time"] = start;
        item["lanes"]![0]!["logs"] = JsonSerializer.SerializeToNode(logs, JsonSerializerOptions.Web);
        item["forks"] = JsonSerializer.SerializeToNode(forks, JsonSerializerOptions.Web);
        await Window.Page.RouteAsync("**/api/v1/coverage/item?*", route =>
            route.FulfillAsync(new() { ContentType = "application/json", Body = item.ToJsonString() })
        );

        await Window.Page.ReloadAsync();

        var timeline = Window.Control(AriaRole.Group, "Timeline");
        foreach (var period in (string[])["log", "gap", "fork"])
            await Expect(timeline.Locator($".timeline-lane .timeline-period.{period}")).ToBeVisibleAsync();
        await Expect(timeline.GetByText("Gap in the log from")).ToContainTextAsync("<b>lost");
        await Expect(timeline).ToContainTextAsync("a recovery went back to");
        await Window.CheckPageAsync("item-log");
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task An_older_point_is_tested_without_a_verification_job()
    {
        await _site.RunAsync("backup");
        await File.WriteAllTextAsync($"{_site.Data}/new", "added");
        await _site.RunAsync("backup");
        await Window.GoAsync("/policies/daily", "daily");
        await Window.Page.GetByRole(AriaRole.Link, new() { Name = _site.Data }).First.ClickAsync();
        await Expect(Points).ToHaveCountAsync(2);

        await Points.Last.GetByText("Test", new() { Exact = true }).ClickAsync();
        await Window.Page.GetByRole(AriaRole.Dialog).GetByLabel("Scratch directory").FillAsync(_site.Vault.Folder);
        await Window.CheckLayoutAsync("item-test");
        await Window.PressAsync("Start test");

        await Window.SeesAsync("Completed");
        await Window.Page.GoBackAsync();
        await Expect(Points.Last.Locator("[data-label=Verified] time")).ToBeVisibleAsync();
        await Expect(Points.First.Locator("[data-label=Verified] time")).ToHaveCountAsync(0);
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_policys_page_leads_to_its_item_and_an_unknown_item_is_reported()
    {
        await Window.GoAsync("/policies/daily", "daily");

        await Window.Page.GetByRole(AriaRole.Link, new() { Name = _site.Data }).First.ClickAsync();

        await Expect(Window.Control(AriaRole.Region, "Verdict")).ToContainTextAsync("It has no backup.");
        await Expect(Window.Control(AriaRole.Group, "Vault office")).ToContainTextAsync("0 restore points");
        await Window.LoadAsync("/items?id=directory:/none");
        await Window.SeesAsync("There is no item directory:/none.");
        Assert.Empty(Window.Faults);
    }
}
