using System.Collections.Concurrent;
using System.Text.Json;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Volumes;
using Holdfast.Management.Tests.Volumes;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>The service has no shared disk, so the browser itself answers for an existing volume.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class SharedVolumeTests(Browser browser)
{
    private readonly ConcurrentQueue<string> _changes = new();

    private volatile ClusterVolume _volume = SampleVolume.Degraded;

    [ConsoleFact]
    [Slow]
    public async Task A_volume_is_inspected_and_put_into_maintenance_after_the_affected_roles_are_shown()
    {
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/shared-volumes", "Shared volumes");
        await window.SeesAsync("No cluster shared volumes yet.");
        await window.PressAsync("New volume");
        await page.GetByPlaceholder("data", new() { Exact = true }).FillAsync("data");
        await page.GetByPlaceholder("/dev/mapper/data").FillAsync("/dev/missing");
        await page.GetByPlaceholder("/srv/data").FillAsync("/srv/holdfast-test-volume");
        await window.PressAsync("Create");
        await Assertions
            .Expect(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Alert))
            .ToContainTextAsync("has no device /dev/missing");
        await window.CheckLayoutAsync("volume-create");
        await window.PressAsync("Cancel");

        await page.RouteAsync(url => url.Contains("/api/v1/shared-volumes", StringComparison.Ordinal), AnswerAsync);
        await window.SeesAsync("<b>no answer</b>");
        await Assertions
            .Expect(page.GetByRole(AriaRole.Row).Filter(new() { HasText = "web" }))
            .ToContainTextAsync("Online");
        await window.CheckPageAsync("volume-list");
        await window.PressAsync("Start maintenance of data");
        await window.SeesAsync("Role web moves from b to a.");
        Assert.Empty(_changes);
        await window.PressAsync("Restrict access");
        await window.PressAsync("End maintenance of data");
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Move data" })).ToBeVisibleAsync();

        Assert.Equal(["POST", "DELETE"], _changes);
        Assert.Empty(window.Faults);
    }

    private Task AnswerAsync(IRoute route)
    {
        if (route.Request.Method != "GET")
        {
            _changes.Enqueue(route.Request.Method);
            _volume = _volume with { InMaintenance = route.Request.Method == "POST" };
        }

        object answer = route.Request.Url.EndsWith("/maintenance", StringComparison.Ordinal)
            ? new VolumeMaintenance("data", "a", [new("web", "b", "a")])
            : new ClusterVolumeList([_volume]);
        var body = JsonSerializer.Serialize(answer, answer.GetType(), ApiJson.Default);
        return route.FulfillAsync(new() { ContentType = "application/json", Body = body });
    }
}
