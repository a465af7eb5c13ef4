using System.Text.Json;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Console.Tests;

/// <summary>The service has one node and no DRBD, so the browser itself answers for an existing disk.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.ReplicatedDisks)]
public sealed class ReplicatedDiskTests(Browser browser)
{
    [ConsoleFact]
    [Slow]
    public async Task A_resync_shows_its_progress_and_a_forced_promotion_what_it_loses()
    {
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/disks", "Replicated disks");
        await window.SeesAsync("No replicated disks yet.");
        await window.PressAsync("New disk");
        await window.CheckLayoutAsync("disk-create");
        await window.PressAsync("Cancel");

        var resync = new DiskActivity(false, DrbdLink.SyncTarget, DrbdDisk.Inconsistent, false, 1 << 30, 1 << 20, 42);
        ReplicatedDiskCopy[] copies =
        [
            new("a", "/dev/sdb", null, "10.0.1.11", ReplicaState.Current, null),
            new("b", "/dev/sdb", null, "10.0.1.12", ReplicaState.Outdated, "All writes since noon are lost.", resync),
        ];
        var disk = new ReplicatedDisk(
            "data",
            "/dev/drbd/holdfast/data",
            7900,
            DiskHealth.Unavailable,
            "files",
            null,
            copies,
            ["Node a is down."],
            null,
            null,
            0
        );
        await window.Page.RouteAsync("**/api/v1/disks", route =>
            route.FulfillAsync(
                new()
                {
                    ContentType = "application/json",
                    Body = JsonSerializer.Serialize(new([disk]), ApiJson.Default.ReplicatedDiskList),
                }
            )
        );
        await window.Page.RouteAsync("**/api/v1/disks/data/{pause,resume}", route =>
        {
            var isPause = route.Request.Url.EndsWith("/pause", StringComparison.Ordinal);
            disk = disk with { ResyncPause = isPause ? ResyncPauseCause.Requested : null };
            return route.FulfillAsync(new() { ContentType = "application/json", Body = """{"message":"Done."}""" });
        });

        await window.SeesAsync("Secondary, resync target (42%)");
        await window.CheckPageAsync("disk-list");
        await window.PressAsync("Pause the resync of data");
        await window.PressAsync("Resume the resync of data");
        await window.SeesAsync("Pause resync");
        await window.PressAsync("Promote data on b");
        await window.SeesAsync("All writes since noon are lost.");
        Assert.Empty(window.Faults);
    }
}
