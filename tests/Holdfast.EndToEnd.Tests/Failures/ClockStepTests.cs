using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Three members with the management service, each with a wall clock of its own.</summary>
public sealed class ThreeNodesWithManagementAndClocks : ThreeNodesWithManagement
{
    protected override IReadOnlyList<string> Variables =>
        [.. WallClock.Environment.Select(variable => $"{variable.Key}={variable.Value}")];
}

[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Jobs)]
public sealed class ClockStepTests(ThreeNodesWithManagementAndClocks lab)
    : IClassFixture<ThreeNodesWithManagementAndClocks>
{
    [ClockFact]
    public async Task Schedules_certificates_and_tokens_survive_a_year_in_either_direction_on_any_node()
    {
        var manager = await lab.ServingAsync();
        var (owner, standby) = lab.Cluster.Hosts.Where(host => host != manager).ToList() is [var one, var other]
            ? (one, other)
            : default;
        var token = await CreateTokenAsync(manager);
        await lab.Cluster.ApplyAsync(
            manager,
            $$"""
            kind: Job
            name: tick
            run: command
            schedule: every 10s
            user: root
            command: [sh, -c, "hostname >>/opt/beats/ticks"]
            placement: { preferred: [{{owner.Name}}] }
            """
        );
        await RunsAgainAsync();

        foreach (var (host, witness) in new[] { (owner, standby), (standby, owner), (manager, owner) })
        {
            foreach (var (step, direction) in new[] { ("+365d", "ahead of"), ("-365d", "behind") })
            {
                await host.SetWallClockAsync(step);
                await lab.UntilAsync(
                    async () =>
                        (await ProblemsAsync(witness, host)).Contains(
                            $"365 days {direction}",
                            StringComparison.Ordinal
                        ),
                    "the skew is shown"
                );
                await RunsAgainAsync();
                Assert.Equal("200", await AskAsync(manager, token));
                if (host == manager && direction == "behind")
                    await lab.UntilAsync(
                        async () =>
                            (await lab.Cluster.CommandAsync(manager, "alert", "list")).Contains(
                                "clock",
                                StringComparison.Ordinal
                            ),
                        "an alert opens"
                    );
            }

            await host.SetWallClockAsync("+365d");
            await lab.Cluster.CommandAsync(host, "node", "renew-certificate", host.Name);
            await host.SetWallClockAsync("+0");
            await lab.UntilAsync(async () => await ProblemsAsync(witness, host) == "[]", "the skew is over");
            await lab.Cluster.CommandAsync(witness, "events", "--node", host.Name);
        }

        await RunsAgainAsync();
        Assert.All(lab.Lines("ticks"), node => Assert.Equal(owner.Name, node));
        Assert.DoesNotContain(
            "job.rewound",
            await lab.Cluster.CommandAsync(owner, "events", "--limit", "500"),
            StringComparison.Ordinal
        );

        // No majority can tell that all clocks are wrong.
        foreach (var step in (string[])["+365d", "+0"])
        {
            await Task.WhenAll(lab.Cluster.Hosts.Select(host => host.SetWallClockAsync(step)));
            await RunsAgainAsync();
            await RunsAgainAsync();
        }

        await lab.UntilAsync(async () => await AskAsync(manager, token) == "200", "the token is accepted");
    }

    private static async Task<string> CreateTokenAsync(LabHost host)
    {
        var request =
            $$"""{"name":"tests","level":"viewer","expires":"{{TimeProvider.System.GetUtcNow().AddDays(1):O}}"}""";
        var created = await host.ShellAsync(
            $"curl -s --unix-socket /run/holdfast/agent.sock --json '{request}' http://x/v1/management/service/api/v1/tokens"
        );
        return System.Text.Json.JsonElement.Parse(created).Text("token");
    }

    private static async Task<string> AskAsync(LabHost host, string token) =>
        await host.ShellAsync(
            $"curl -sk -o /dev/null -w '%{{http_code}}' -H 'Authorization: Bearer {token}' https://{host.Address}:7400/api/v1/overview"
        );

    private async Task<string> ProblemsAsync(LabHost asked, LabHost host) =>
        (await lab.Cluster.NodeAsync(asked, host.Name)).GetProperty("problems").GetRawText();

    private Task RunsAgainAsync()
    {
        var runs = lab.Lines("ticks").Count;
        return lab.UntilSafeAsync(() => lab.Lines("ticks").Count > runs, "the job runs again");
    }
}
