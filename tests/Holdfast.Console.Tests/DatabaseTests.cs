using System.Collections.Concurrent;
using System.Text.Json;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Microsoft.Playwright;
using static Holdfast.Management.Tests.Databases.SampleDatabase;

namespace Holdfast.Console.Tests;

/// <summary>The service has one node, so the browser answers the requests about an existing database itself.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class DatabaseTests(Browser browser)
{
    private const string Loss = "Promoting c would lose 2 KiB of WAL.";

    private readonly ConcurrentQueue<(string Path, string? Body)> _changes = new();

    private volatile ReplicatedDatabase _database = Degraded(
        Member("c", "standby") with
        {
            Problem = "<b>No space</b> left on device.",
            PendingRestart = ["shared_buffers"],
        }
    ) with
    {
        Promotions = [new(DateTimeOffset.UnixEpoch, PromotionKind.Forced, "b", "a", 2, "0/3000000", 4096, true)],
    };

    [ConsoleFact]
    [Slow]
    public async Task A_database_is_inspected_edited_and_promoted_by_force_after_its_loss_is_confirmed()
    {
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/databases", "Databases");
        await window.SeesAsync("No replicated databases yet.");
        await window.PressAsync("New database");
        await page.GetByPlaceholder("orders").First.FillAsync("orders");
        await page.GetByRole(AriaRole.Checkbox).CheckAsync();
        await window.PressAsync("Create");
        await Assertions.Expect(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Alert)).ToContainTextAsync("two");
        await window.CheckLayoutAsync("database-create");

        await page.RouteAsync(url => url.Contains("/replicated-databases", StringComparison.Ordinal), AnswerAsync);
        await window.GoAsync("/", "Overview");
        await page.GetByText("orders is degraded").ClickAsync();
        await window.SeesAsync("Member c has a problem.");
        await window.CheckPageAsync("database-list");
        await page.GetByRole(AriaRole.Link, new() { Name = "orders", Exact = true }).ClickAsync();
        await window.SeesAsync("<b>No space</b>");
        await window.SeesAsync("At least 4.00 KiB of WAL");
        await window.CheckPageAsync("database-detail");

        await window.PressAsync("Edit settings…");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Parameters" }).FillAsync("work_mem = 16MB");
        await window.PressAsync("Save");
        await window.SeesAsync("Request accepted.");
        var update = JsonSerializer.Deserialize(
            Assert.Single(_changes).Body!,
            DatabaseJson.Default.DatabaseUpdateRequest
        )!;
        Assert.Equal("16MB", Assert.Single(update.Settings!.Parameters!).Value);
        Assert.Equal("shared_buffers", Assert.Single(update.ResetParameters!));

        await window.PressAsync("Show credentials");
        await window.SeesAsync("the-password");
        await page.Keyboard.PressAsync("Escape");

        _database = WithoutPrimary;
        await window.PressAsync("Force promotion of c");
        await window.SeesAsync(Loss);
        var promote = page.GetByRole(AriaRole.Button, new() { Name = "Promote and accept the loss" });
        await Assertions.Expect(promote).ToBeDisabledAsync();
        await page.GetByLabel("to confirm").FillAsync("orders");
        await window.CheckLayoutAsync("database-promote");
        await promote.ClickAsync();
        await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
        Assert.Equal("/orders/members/c/promotion", _changes.Last().Path);
        Assert.Empty(window.Faults);
    }

    private Task AnswerAsync(IRoute route)
    {
        var path = new Uri(route.Request.Url).AbsolutePath["/api/v1/replicated-databases".Length..];
        if (route.Request.Method == "POST")
        {
            _changes.Enqueue((path, route.Request.PostData));
            return route.FulfillAsync(new() { Json = new { message = "Request accepted." } });
        }

        object answer = path switch
        {
            "" => new ReplicatedDatabaseList([_database]),
            "/orders/credentials" => new DatabaseCredentials("admin", "the-password", "host=a", "PEM"),
            "/orders/members/c/promotion" => new PromotionPreview("orders", "c", true, 2048, Loss),
            _ => _database,
        };
        var body = JsonSerializer.Serialize(answer, answer.GetType(), DatabaseJson.Default);
        return route.FulfillAsync(new() { ContentType = "application/json", Body = body });
    }
}
