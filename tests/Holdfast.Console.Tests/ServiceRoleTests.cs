using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>The test's node has no systemd, so the browser supplies the responses that depend on it.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ServiceRoleTests(Browser browser)
{
    [ConsoleFact]
    public async Task A_service_is_disabled_only_with_consent_and_for_a_valid_role()
    {
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        ConcurrentQueue<string> requests = [];
        await RespondAsync(
            "services/inspect",
            """{"unit":"nginx.service","disableOn":["a"],"probe":"127.0.0.1:80","notes":[]}"""
        );
        await RespondAsync("services/disable", """{"message":"Disabled."}""");
        await RespondAsync("apply", "{}");
        await window.GoAsync("/new-service-role", "New role from a service");

        await FillAsync("Name", "Not valid");
        await FillAsync("Service", "nginx");
        await window.PressAsync("Check nodes");
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Create role" })).ToBeDisabledAsync();
        await page.GetByLabel("Stop and disable nginx.service on a").CheckAsync();
        await window.PressAsync("Create role");
        await window.SeesAsync("Not valid");
        Assert.Single(requests);

        await FillAsync("Name", "front");
        await window.PressAsync("Create role");
        await window.SeesAsync("Role front was created.");
        Assert.Equal(3, requests.Count);
        Assert.Matches(@"(?s)service: nginx\.service.*tcp: 127\.0\.0\.1:80", requests.Last());

        Task FillAsync(string label, string text) =>
            page.GetByRole(AriaRole.Textbox, new() { Name = label, Exact = true }).FillAsync(text);

        Task RespondAsync(string path, string body) => page.RouteAsync($"**/api/v1/{path}", route =>
            {
                requests.Enqueue(route.Request.PostData ?? "");
                return route.FulfillAsync(new() { ContentType = "application/json", Body = body });
            });
    }
}
