using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Roles;

/// <summary>What begins and ends by the clock, and by itself. Hours pass when a test says so.</summary>
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class TimedPolicyTests(ThreeNodesWithOwnClocks lab) : IClassFixture<ThreeNodesWithOwnClocks>, IAsyncLifetime
{
    private LabHost A => lab["a"];

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClockFact]
    public async Task A_node_that_comes_and_goes_is_given_no_role_until_its_quarantine_is_over()
    {
        await Cluster.ApplyAsync(A, Declarations.Beating("desk", "10.77.0.135", 7135, "preferred-owners: [c]\n    failback: at-once"));
        await lab.OnlineAsync("desk", lab["c"]);

        for (var loss = 1; loss <= 4; loss++) // Three within an hour are allowed.
        {
            Assert.Null(await QuarantineAsync());
            await lab["c"].PullCableAsync();
            await lab.UntilAsync(async () => (await Cluster.NodeAsync(A, "c")).Text("state") == "down", "c is lost");
            await lab["c"].PlugCableAsync();
            await lab.AllUpAsync();
        }

        var because = $"in quarantine until {await QuarantineAsync():yyyy-MM-dd HH:mm} UTC";
        Assert.Contains($"c is {because}: it was lost 4 times within 1 hour, 3 allowed", (await Cluster.QueryAsync(A, "cluster", "status")).GetRawText(), StringComparison.Ordinal);
        var explained = await Cluster.QueryAsync(A, "role", "explain", "desk");
        Assert.Contains($"it is {because} because it was lost 4 times", explained.GetRawText(), StringComparison.Ordinal);
        Assert.NotSame(lab["c"], await lab.OnlineAsync("desk"));

        await lab.PassAsync(TimeSpan.FromMinutes(31));

        await lab.OnlineAsync("desk", lab["c"]);
        Assert.Null(await QuarantineAsync());
        lab.Beats("desk").RequireOneAtATime();
    }

    [ClockFact]
    public async Task A_role_that_fails_everywhere_is_tried_again_when_its_quarantine_is_over()
    {
        await Cluster.ApplyAsync(A, """
            roles:
              picky:
                restarts: 0 in 15m
                failovers: 1 in 1h
                quarantine: 30m
                resources: { service: { type: script, online: [/usr/bin/test, -e, /opt/beats/cured], offline: [/usr/bin/true], user: nobody } }
            """);
        await lab.UntilAsync(async () => (await Cluster.RoleAsync(A, "picky")).Text("phase") == "failed", "it failed too often");
        Assert.Contains("It is in quarantine and will be retried at", (await Cluster.QueryAsync(A, "role", "explain", "picky")).GetRawText(), StringComparison.Ordinal);

        await A.ShellAsync("touch /opt/beats/cured");
        await lab.PassAsync(TimeSpan.FromMinutes(31));

        await lab.OnlineAsync("picky");
    }

    [ClockFact]
    public async Task A_role_goes_back_within_its_window_and_not_before()
    {
        var now = lab.Now;
        await Cluster.ApplyAsync(A, Declarations.Beating("ledger", "10.77.0.136", 7136, $"preferred-owners: [b]\n    failback: window {now.AddHours(2):HH:mm}-{now.AddHours(4):HH:mm}"));
        await lab.OnlineAsync("ledger", lab["b"]);
        await Cluster.CommandAsync(A, "node", "drain", "b");
        await lab.UntilAsync(async () => await Cluster.RoleAsync(A, "ledger") is var role && role.Text("state") == "online" && role.Text("owner") != "b", "it left b");
        await Cluster.CommandAsync(A, "node", "resume", "b");

        var explained = await Cluster.QueryAsync(A, "role", "explain", "ledger");
        Assert.Contains($"It fails back to b between {now.AddHours(2):HH:mm} and {now.AddHours(4):HH:mm} UTC.", explained.GetRawText(), StringComparison.Ordinal);
        await lab.PassAsync(TimeSpan.FromHours(1));
        await Cluster.ApplyAsync(A, Declarations.Sleeping("other")); // The planner has looked at everything in that hour once this has a place.
        await lab.OnlineAsync("other");
        Assert.NotSame(lab["b"], await lab.OnlineAsync("ledger"));

        await lab.PassAsync(TimeSpan.FromHours(2));

        await lab.OnlineAsync("ledger", lab["b"]);
        Assert.Contains((await Cluster.QueryAsync(A, "role", "show", "ledger")).GetProperty("history").EnumerateArray(), decision => decision.Text("kind") == "failback");
        lab.Beats("ledger").RequireOneAtATime();
    }

    [ClockFact]
    public async Task A_maintenance_ends_by_itself_and_what_died_meanwhile_is_started()
    {
        await Cluster.ApplyAsync(A, Declarations.Beating("upkeep", "10.77.0.137", 7137, "preferred-owners: [b]"));
        await lab.OnlineAsync("upkeep", lab["b"]);
        await Cluster.CommandAsync(A, "cluster", "maintenance", "--for", "2h", "--reason", "new switch");
        await lab.UntilAsync(async () => (await Cluster.RoleAsync(lab["b"], "upkeep")).GetProperty("maintenance").ValueKind == JsonValueKind.Object, "b knows of the maintenance");
        lab["b"].Send(Assert.Single(lab["b"].FindService("/opt/services/beat.pl")), Signal.Kill);
        await lab.UntilAsync(async () => (await Cluster.RoleAsync(A, "upkeep")).Text("state") == "failed", "it is seen as failed");
        Assert.Contains("new switch", (await Cluster.QueryAsync(A, "role", "explain", "upkeep")).GetRawText(), StringComparison.Ordinal);

        await lab.PassAsync(TimeSpan.FromMinutes(121));

        await lab.OnlineAsync("upkeep", lab["b"]);
        Assert.DoesNotContain("maintenance", (await Cluster.TryCommandAsync(A, "cluster", "status")).Output, StringComparison.Ordinal);
        Assert.Equal(["b", "b"], lab.Beats("upkeep").RequireOneAtATime().Select(run => run.Node));
    }

    /// <summary>Until when c is in quarantine, as the others see it; null when it is not.</summary>
    private async Task<DateTime?> QuarantineAsync() =>
        (await Cluster.NodeAsync(A, "c")).GetProperty("quarantine") is { ValueKind: JsonValueKind.Object } quarantine ? quarantine.GetProperty("until").GetDateTimeOffset().UtcDateTime : null;
}
