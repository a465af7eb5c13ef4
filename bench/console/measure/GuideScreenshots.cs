using Holdfast.Console.Tests;
using Holdfast.Demo;
using Holdfast.Demo.Scenarios;
using Holdfast.EndToEnd.Tests.Labs;
using Microsoft.Playwright;
using static System.Console;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Bench.WebConsole;

/// <summary>Follows the guides' console tasks, and saves the part of each page that they describe.</summary>
internal sealed class GuideScreenshots(DemoSite site, Window window)
{
    private const string Data = "/srv/office";

    private IPage Page => window.Page;

    public async Task SaveAsync()
    {
        var node = await site.AnyAsync();
        await ScenarioSite.ShellAsync(node, $"mkdir -p {Data}; seq 900 >{Data}/budget-notes.txt");
        await Page.SetViewportSizeAsync(1120, 900);
        await window.GoAsync("/new-policy?first=true", "New policy");
        await Field("Node or role").ClickAsync();
        await Page.GetByRole(AriaRole.Option, new() { Name = node.Name, Exact = true }).ClickAsync();
        await Field("Path").FillAsync(Data);
        await window.SeesAsync("Next runs");
        await Expect(Page.GetByLabel("Policy jobs, table")).ToBeVisibleAsync();
        await SaveAsync("new-policy", Page.GetByRole(AriaRole.Tabpanel).First);
        await window.PressAsync("Apply");
        await window.HeadingAsync("Overview");
        foreach (var lines in (int[])[9_000, 14_000])
        {
            await ScenarioSite.ShellAsync(node, $"seq {lines} >{Data}/Budget.csv");
            await site.Cluster.CommandAsync(node, "policy", "run", "daily", "--wait");
        }

        await window.GoAsync("/find?pattern=budget", "Find a file");
        await Expect(Page.GetByText("Last backed up")).ToHaveCountAsync(3);
        await SaveAsync("find-a-file", Page.GetByRole(AriaRole.Region, new() { Name = "In vault" }));

        await Page.SetViewportSizeAsync(1280, 900);
        await window.GoAsync("/items?status=protected", "Items");
        await Expect(Page.Locator("td[data-label=RPO]")).ToHaveCountAsync(4);
        await Expect(Page.Locator("[data-label=RPO] .badge:not(.tone-ok)")).ToHaveCountAsync(0);
        await Expect(Page.Locator(".backup-days")).ToHaveCountAsync(4);
        await SaveAsync("protected-items", Page.GetByLabel("Items, table"));
    }

    private ILocator Field(string name) => Page.GetByRole(AriaRole.Textbox, new() { Name = name, Exact = true });

    private async Task SaveAsync(string name, ILocator part)
    {
        await Page.Locator("h1").ClickAsync(); // Removes the focus ring and the pointer.
        var file = Path.Combine(Repository.Root, "docs", "images", $"{name}.png");
        await part.ScreenshotAsync(new() { Path = file });
        WriteLine($"Replaced {file}");
    }
}
