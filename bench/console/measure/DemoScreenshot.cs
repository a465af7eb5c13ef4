using Holdfast.Demo;
using Holdfast.Demo.Faults;
using Holdfast.Demo.Scenarios;
using Holdfast.EndToEnd.Tests.Labs;
using Microsoft.Playwright;
using static System.Console;

namespace Holdfast.Bench.WebConsole;

/// <summary>Saves pages of the demo's cluster for the README and the guides.</summary>
internal static class DemoScreenshot
{
    public static async Task SaveAsync()
    {
        var options = new DemoOptions
        {
            Faults = [],
            Runs = 0,
            Json = false,
            Table = null,
            Keep = true,
            Profile = "wan",
            Store = StoreChoice.Etcd,
            Leader = LeaderChoice.Any,
            Campaign = new(0, 0, []),
            Root = Repository.Root,
        };
        await using var site = await DemoSite.CreateAsync(options, ClusterShape.ThreeMembers, WriteLine);
        await using var browser = await LabBrowser.StartAsync(site.Lab.Client);
        await using var window = await browser.SignInAsync(site.Cluster);
        await window.PressAsync("Hide");
        await ProtectAsync(site);

        await window.GoAsync("/", "Overview");
        await Assertions.Expect(window.Page.Locator(".answer .figure").First).ToHaveTextAsync("Yes");
        await window.SeesAsync("2 of 2 met");
        await Assertions.Expect(window.Page.GetByText("open gap")).ToHaveCountAsync(0);
        await window.SeesAsync("0 open");
        await window.Page.Mouse.MoveAsync(0, 0);
        var file = Path.Combine(Repository.Root, "docs", "images", "console.png");
        await window.Page.ScreenshotAsync(new() { Path = file });
        WriteLine($"Replaced {file}");
        await new GuideScreenshots(site, window).SaveAsync();
    }

    private static async Task ProtectAsync(DemoSite site)
    {
        WriteLine("Backing up to a vault server…");
        var server = await site.Lab.AddHostAsync("backup");
        await server.PowerOnAsync();
        string[] serve = ["holdfast", "vault-server", "--data", "/var/lib/holdfast", "--no-auth"];
        server.Start([.. serve, "--listen", $"{server.Address}:8000"]);
        var (cluster, node) = (site.Cluster, await site.AnyAsync());
        await ScenarioSite.ShellAsync(
            node,
            $"curl -s --retry 60 --retry-delay 1 --retry-connrefused {server.Address}:8000"
        );
        await cluster.CommandAsync(
            node,
            "vault",
            "create",
            "office",
            $"location=rest:http://{server.Address}:8000/office"
        );
        await cluster.CommandAsync(node, "vault", "sheet", "office");
        await cluster.CommandAsync(node, "vault", "sheet", "office", "--saved");
        await cluster.ApplyAsync(
            node,
            """
            kind: Policy
            name: hourly
            user: root
            things: [{ cluster: "*" }, { shared-volume: orders/data }]
            vaults: [office]
            schedule: every 1h
            rpo: 2h
            """
        );
        foreach (var job in (await cluster.QueryAsync(node, "job", "list")).EnumerateArray())
            await cluster.CommandAsync(node, "job", "run", job.GetProperty("name").GetString()!, "--wait");
        foreach (var host in cluster.Hosts)
            await cluster.CommandAsync(
                node,
                "coverage",
                "accept",
                $"machine:{host.Name}",
                "--reason",
                "It has no system disk."
            );
        WriteLine((await cluster.TryCommandAsync(node, "coverage")).Output);
    }
}
