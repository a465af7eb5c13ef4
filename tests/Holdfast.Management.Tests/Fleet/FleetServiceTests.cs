using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Fleet;

/// <summary>The management service with the real fleet server and a real machine.</summary>
[Tier(Tier.Integration), Area(Area.Fleet)]
public sealed class FleetServiceTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    [Slow]
    public async Task A_policy_reaches_its_machines_and_their_problems_reach_alerts_coverage_and_metrics()
    {
        await using var fleet = new DevFleet(dev);
        var data = Path.GetDirectoryName(fleet.WriteFile("data/file", "content"));
        string Policy(string source) =>
            $"{{ kind: Policy, name: web, fleet: [{{ label: web, {source} }}], schedule: every 1h, rpo: 2h }}";

        // A policy that is older than the server reaches it too.
        Assert.Contains("until the cluster has a fleet server", await ApplyAsync(Policy($"paths: [{data}]")));
        await fleet.StartAsync();
        await EnrollAsync(fleet, "web1", "web");
        await EnrollAsync(fleet, "spare", "other");
        await Wait.AssertAsync(async () => Assert.Contains("web-files", await RunAsync("fleet", "show", "web1")));
        Assert.Contains("matches 1 machine: web1", await RunAsync("policy", "show", "web"));
        await dev.RunAsync(0, (await GapOfAsync("web1"))!.Split(' ')[1..]);
        await fleet.SucceedsOnAsync("web1", "fleet", "run");

        Assert.Null(await GapOfAsync("web1"));
        Assert.Contains("kind: Policy", await GapOfAsync("spare"));
        await MetricAsync("holdfast_fleet_rpo_met{machine=\"web1\",policy=\"web\"");

        // A change applies before the command returns. The machine does not allow commands.
        await ApplyAsync(Policy("command: date, file: now.txt"));
        await RunAsync("fleet", "backup", "web1");
        Assert.NotEqual(0, (await fleet.OnAsync("web1", "fleet", "run")).ExitCode);
        await dev.Admin.AlertedAsync("job-failed", "fleet:web1");
        Assert.Contains("The last backup failed on web1.", await RunAsync("policy", "status"));
        Assert.Empty(
            (await dev.Admin.GetAsync("alerts?rule=fleet-vault-problem")).GetProperty("items").EnumerateArray()
        );

        await RunAsync("coverage", "accept", "fleet-machine:spare", "--reason", "no data");
        await RunAsync("alert", "rule", "set", "fleet-server-problem", "--for", "0s");
        await RunAsync("role", "stop", DevFleet.Role, "--wait");
        await dev.Admin.AlertedAsync("fleet-server-problem", "fleet-server");
        await dev.Admin.AlertedAsync("job-failed", "fleet:web1");
        await MetricAsync("holdfast_fleet_server_up 0");
        Assert.NotNull(await GapOfAsync("*"));
        Assert.Contains("has not reached the fleet server yet", await ApplyAsync(Policy($"paths: [{data}]")));

        await RunAsync("role", "start", DevFleet.Role, "--wait");
        await Wait.AssertAsync(async () => Assert.Null(await GapOfAsync("web1")));
        Assert.Contains("no data", (await ItemAsync("spare")).GetRawText());
        await RunAsync("policy", "delete", "web", "--yes");
        Assert.Empty(
            (await dev.Admin.GetAsync("fleet/machines/web1"))
                .GetProperty("machine")
                .GetProperty("jobs")
                .EnumerateArray()
        );

        await AnApprovalEndsWhenTheMachineChangesAsync();
    }

    private async Task AnApprovalEndsWhenTheMachineChangesAsync()
    {
        const string Password = "a long enough one";
        using var second = new ApiClient(dev.Address);
        await dev.Admin.PutAsync("people/second", new { level = "admin", password = Password });
        await second.SignInAsync("second", Password);
        await RunAsync("fleet", "revoke", "web1", "--yes");
        var settings = JsonNode.Parse((await dev.Admin.GetAsync("settings")).GetRawText())!;
        settings["secondPerson"]!["acts"]!.AsArray().Add("snapshot.forget");
        await dev.Admin.PutAsync("settings", settings);
        using var response = await dev.Admin.SendAsync(HttpMethod.Delete, "fleet/machines/web1");
        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        var asked = JsonElement.Parse(await response.Content.ReadAsStringAsync()).GetProperty("approval");
        Assert.Equal("Delete fleet machine web1 and all its backups", asked.Text("what"));

        await RunAsync("fleet", "set", "web1", "--label", "keep");
        using var decision = await second.SendAsync(
            HttpMethod.Post,
            $"approvals/{asked.Text("id")}/approve",
            new { digest = asked.Text("digest") }
        );

        Assert.Contains("changed", await decision.Content.ReadAsStringAsync());
        Assert.Contains("web1", await RunAsync("fleet", "list"));
    }

    private async Task EnrollAsync(DevFleet fleet, string name, string label)
    {
        var enrollment = await dev.Admin.PostAsync(
            "fleet/enrollments",
            new { name, settings = new { labels = (string[])[label] } }
        );
        await fleet.SucceedsOnAsync(name, "fleet", "enroll", enrollment.Text("token")!);
    }

    private Task<string> RunAsync(params string[] arguments) => dev.RunAsync(0, arguments);

    private Task<string> ApplyAsync(string yaml) => dev.RunAsync(0, ["apply", "-f", "-"], yaml);

    private Task MetricAsync(string line) =>
        Wait.AssertAsync(async () => Assert.Contains(line, await dev.Admin.Http.GetStringAsync("metrics")));

    private async Task<JsonElement> ItemAsync(string machine) =>
        Assert.Single((await dev.Admin.GetAsync("coverage")).GetProperty("items").EnumerateArray(), item =>
            item.Text("id") == $"fleet-machine:{machine}"
        );

    /// <summary>Returns the command that closes a machine's gap; null if it has none.</summary>
    private async Task<string?> GapOfAsync(string machine) =>
        (await ItemAsync(machine))
            .GetProperty("gaps")
            .EnumerateArray()
            .Select(gap => gap.Text("command"))
            .SingleOrDefault();
}
