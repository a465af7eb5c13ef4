using System.Text.Json;
using Holdfast.EndToEnd.Tests.Databases;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

/// <summary>Three members whose management service keeps its history in SQLite.</summary>
public sealed class ThreeNodesWithLocalHistory() : DatabaseCluster(["a", "b", "c"])
{
    protected override Task PrepareAsync()
    {
        Management = "10.77.0.200/24";
        return base.PrepareAsync();
    }
}

[Tier(Tier.Lab), Area(Area.Management)]
public sealed class HistoryTests(ThreeNodesWithLocalHistory lab) : IClassFixture<ThreeNodesWithLocalHistory>
{
    private const string Socket = "/run/holdfast/agent.sock";
    private const string Api = "http://agent/v1/management/service/api/v1";
    private static readonly string[] Lists = ["events", "job-runs", "history/audit", "history/placements"];

    private LabCluster Cluster => lab.Cluster;

    [DatabaseFact]
    public async Task History_from_two_nodes_moves_to_a_replicated_database_and_survives_the_loss_of_its_primary()
    {
        var first = await lab.OnlineAsync("management");
        await RunJobAsync(first, "before");
        await StatusAsync(first, status => status.GetProperty("complete").GetBoolean(), "the history is complete");
        var ofFirst = await ReadAllAsync(first);
        Assert.Contains(
            "History is not redundant",
            (await Cluster.TryCommandAsync(first, "doctor")).Output,
            StringComparison.Ordinal
        );

        // Its SQLite file and its journal go with it. The run is still in the cluster store.
        await first.PowerOffAsync();
        var witness = Cluster.Hosts.First(host => host != first);
        await StatusAsync(
            witness,
            status => Missing(status).SequenceEqual([$"file {first.Name}", $"journal {first.Name}"]),
            "the loss is reported"
        );
        await lab.UntilSafeAsync(async () => (await ReadAsync(witness, "job-runs")).Count == 1, "the run is restored");
        Assert.Contains(
            "History is incomplete",
            (await Cluster.TryCommandAsync(witness, "doctor")).Output,
            StringComparison.Ordinal
        );
        var second = await lab.OnlineAsync("management", asked: witness);
        await RunJobAsync(second, "after");
        var ofSecond = await ReadAllAsync(second);

        var members = string.Join(',', Cluster.Hosts.Where(host => host != first).Select(host => host.Name));
        var move = await second.RunAsync(
            ["holdfast", "history", "move", "--nodes", members, "--timeout", "3m"],
            TimeSpan.FromMinutes(4)
        );
        Assert.True(move.ExitCode == 4, $"{move}");
        Assert.Contains(
            $"{second.Name}:/var/lib/holdfast/management/history.db",
            move.Output,
            StringComparison.Ordinal
        );

        await first.PowerOnAsync();
        await StatusAsync(second, IsSafe, "the returned node's history is imported");
        var merged = await ReadAllAsync(second);
        AssertContains(merged, ofFirst);
        AssertContains(merged, ofSecond);
        Assert.Distinct(merged);
        Assert.Contains(
            "role.holds-history",
            (await Cluster.TryCommandAsync(second, "delete", "history", "--yes", "--json")).ToString(),
            StringComparison.Ordinal
        );

        var primary = await lab.OnlineAsync("history");
        if (primary != second)
            await Cluster.MoveAsync(primary, "management", primary.Name);
        await lab.OnlineAsync("management", on: primary);
        await StatusAsync(primary, IsSafe, "the service runs beside the primary");
        await primary.PowerOffAsync();
        await StatusAsync(
            first,
            status => status.GetProperty("available").GetBoolean(),
            "the history is available again"
        );
        AssertContains(await ReadAllAsync(first), merged);

        await PutAsync(
            first,
            "channels/log",
            """{"name":"log","command":{"user":"nobody","command":["/usr/bin/tee","-a","/opt/beats/alerts"]}}"""
        );
        await PutAsync(
            first,
            "alert-rules/at-once",
            """{"name":"at-once","trigger":"database-down","escalation":[{"afterSeconds":0,"channels":["log"]}]}"""
        );
        await Cluster.CommandAsync(first, "role", "stop", "history");
        await lab.UntilAsync(
            async () =>
                (
                    await first.RunAsync(
                        ["grep", "-q", "history database is unavailable", "/opt/beats/alerts"],
                        ClusterFixture.Limit
                    )
                ).ExitCode == 0,
            "the alert about the history database is delivered"
        );
        Assert.Equal("down", (await GetAsync(first, "overview"))?.GetProperty("database").Text("state"));
        await Cluster.CommandAsync(first, "role", "start", "history");

        await RunJobAsync(first, "only-in-postgresql");
        await Cluster.TryCommandAsync(first, "history", "move", "--local");
        await StatusAsync(
            first,
            status => status.Text("storage") == "sqlite" && !Missing(status).Contains("database history"),
            "the history is back in SQLite"
        );
        Assert.Equal(3, (await ReadAsync(first, "job-runs")).Count);
        await Cluster.CommandAsync(first, "delete", "history", "--yes");

        await Cluster.CommandAsync(first, "node", "evict", primary.Name, "--yes");
        await StatusAsync(
            first,
            status => Missing(status).SequenceEqual([$"lost {primary.Name}"]),
            "the evicted node's history is reported as lost"
        );
    }

    private static bool IsSafe(JsonElement status) =>
        status.GetProperty("complete").GetBoolean() && status.GetProperty("redundant").ValueKind == JsonValueKind.True;

    private static IEnumerable<string> Missing(JsonElement status) =>
        status.GetProperty("missing").EnumerateArray().Select(gap => $"{gap.Text("source")} {gap.Text("name")}");

    private static void AssertContains(List<string> all, List<string> part) => Assert.Empty(part.Except(all));

    private async Task RunJobAsync(LabHost host, string name)
    {
        await Cluster.ApplyAsync(
            host,
            $$"""
            kind: Job
            name: {{name}}
            run: command
            command: [/bin/true]
            placement: { required: [{{host.Name}}] }
            """
        );
        await Cluster.CommandAsync(host, "job", "run", name, "--wait");
        await lab.UntilSafeAsync(
            async () =>
                (await ReadAsync(host, "job-runs")).Any(run =>
                    run.Text("job") == name && run.Text("state") == "completed"
                ),
            $"the run of {name} is in the history"
        );
    }

    private Task StatusAsync(LabHost host, Func<JsonElement, bool> condition, string what) =>
        lab.UntilAsync(async () => await GetAsync(host, "history") is { } status && condition(status), what);

    /// <summary>The rows of every list, without their IDs and without what changes later.</summary>
    private async Task<List<string>> ReadAllAsync(LabHost host)
    {
        string[] stable = ["at", "node", "kind", "message", "job", "run", "what", "role", "epoch"];
        List<string> rows = [];
        foreach (var list in Lists)
        {
            rows.AddRange(
                (await ReadAsync(host, list)).Select(row =>
                    $"{list}: {string.Join(' ', row.EnumerateObject().Where(field => stable.Contains(field.Name)))}"
                )
            );
        }

        return rows;
    }

    private async Task<List<JsonElement>> ReadAsync(LabHost host, string list)
    {
        JsonElement? page = null;
        await lab.UntilAsync(
            async () => (page = await GetAsync(host, $"{list}?limit=500")) is not null,
            $"{list} can be read"
        );
        return [.. page!.Value.GetProperty("items").EnumerateArray()];
    }

    private static Task<string> PutAsync(LabHost host, string path, string json) =>
        host.ShellAsync($"curl -sS --fail-with-body --unix-socket {Socket} -X PUT --json '{json}' {Api}/{path}");

    private static async Task<JsonElement?> GetAsync(LabHost host, string path)
    {
        var url = $"{Api}/{path}";
        var result = await host.RunAsync(
            ["curl", "-sf", "-m", "5", "--unix-socket", Socket, url],
            ClusterFixture.Limit
        );
        return result.ExitCode == 0 ? JsonElement.Parse(result.Output) : null;
    }
}
