using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>The overview's answers depend on the whole cluster, so these tests have their own.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class OverviewTests(Browser browser) : IAsyncLifetime
{
    private readonly DevService _dev = new();

    public Task InitializeAsync() => _dev.InitializeAsync();

    public Task DisposeAsync() => _dev.DisposeAsync();

    [ConsoleFact]
    [Slow]
    public async Task The_answers_follow_a_single_node_from_healthy_through_a_failure_to_unreachable()
    {
        await using var window = await browser.OpenAsync(_dev);
        await window.SignInAsync("admin", DevService.AdminPassword);
        var page = window.Page;
        var verdicts = page.Locator(".answer .figure");
        await Expect(verdicts.Nth(0)).ToHaveTextAsync("Yes");
        await Expect(verdicts.Nth(1)).ToHaveTextAsync("No");
        await Expect(page.Locator(".answer .tone-calm")).ToHaveTextAsync("Single node");
        await window.CheckPageAsync("overview-new");

        await _dev.Admin.ApplyAsync(
            $$"""
            roles:
              shop:
                restarts: 0 in 1h
                resources:
                  main: { type: process, user: {{Environment.UserName}}, command: [/bin/sh, -c, "echo Port $((40+40)) is taken; exit 2"] }
            """
        );
        await window.SeesAsync("shop: failed");
        await Expect(verdicts.Nth(0)).ToHaveTextAsync("No");
        await Expect(page.Locator(".needs a[href='/roles/shop']").First).ToBeVisibleAsync();
        await _dev.Admin.SetAsync(HttpMethod.Post, "cluster/maintenance", new { seconds = 600 });
        await window.SeesAsync("Open the topology to end maintenance");
        await window.CheckPageAsync("overview-failed");
        await window.GoAsync("/cluster", "Topology");
        await window.PressAsync("End maintenance");
        await Expect(page.GetByText("The cluster is in maintenance")).ToHaveCountAsync(0);

        await window.GoAsync("/", "Overview");
        await window.SeesAsync("1 of 1 up");
        await page.RouteAsync("**/api/v1/**", route => route.FulfillAsync(new() { Status = 500 }));
        await Expect(verdicts).ToHaveTextAsync(["Unknown", "Unknown", "Unknown"]);
        await Expect(page.Locator("#page .tone-ok")).ToHaveCountAsync(0);
        await window.KeepAsync("overview-unknown");
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task An_unprotected_item_is_found_and_backed_up_without_a_shell()
    {
        var ledgers = Directory.CreateDirectory(Path.Combine(_dev.State, "ledgers")).FullName;
        await File.WriteAllTextAsync(Path.Combine(ledgers, "2026.txt"), "1 apple");
        await _dev.RunAsync(0, ["vault", "create", "office", $"location={_dev.State}/office"]);
        await _dev.Admin.ApplyAsync(
            $"""
            kind: Job
            name: abandoned
            run: backup
            user: {Environment.UserName}
            paths: [{ledgers}]
            vault: {_dev.State}/missing
            password-file: {_dev.State}/missing.key
            """
        );
        await using var window = await browser.OpenAsync(_dev);
        await window.SignInAsync("admin", DevService.AdminPassword);
        var row = window.Page.GetByRole(AriaRole.Row).Filter(new() { HasText = ledgers });

        await window.Page.Locator(".answer").GetByText("Coverage", new() { Exact = true }).ClickAsync();
        await Expect(row).ToContainTextAsync("It has no backup");
        await row.GetByText("Protect…").ClickAsync();
        await window.PressAsync("Create policy");
        await row.GetByRole(AriaRole.Button, new() { Name = "Back up now" }).ClickAsync();
        await window.SeesAsync("Completed");
        await window.Page.GoBackAsync();

        await Expect(row).ToContainTextAsync("Add a vault outside the nodes");
        await Expect(row.Locator("time")).ToBeVisibleAsync();
    }
}
