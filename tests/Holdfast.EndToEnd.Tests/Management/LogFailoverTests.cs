using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

[Collection(SharedByServices.Name)]
[Tier(Tier.Lab), Area(Area.Management)]
public sealed partial class LogFailoverTests(ThreeNodesWithStandbys lab) : IAsyncLifetime
{
    private const string Counter = """
        roles:
          counter:
            possible-owners: [a, b]
            preferred-owners: [a]
            resources:
              app:
                type: process
                command: [sh, -c, 'for n in $(seq 9999); do echo $HOLDFAST_EPOCH $n $LOGIN; sleep 0.2; done']
                environment: { LOGIN: pl4nted }
        """;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Slow]
    public async Task A_log_is_complete_and_in_order_across_an_agent_restart_a_failover_and_a_move_back()
    {
        var (cluster, a, b, c) = (lab.Cluster, lab["a"], lab["b"], lab["c"]);
        await cluster.ApplyAsync(c, Counter);
        await lab.OnlineAsync("counter", a);
        var follower = await a.ShellAsync(Follow);
        await lab.UntilAsync(async () => (await FollowedAsync(a)).Count > 0, "a follows the log");

        await lab.ReplaceAgentAsync(a, "counter");
        var count = (await FollowedAsync(a)).Count;
        await lab.UntilAsync(async () => (await FollowedAsync(a)).Count > count + 5, "the follower outlives its agent");
        AssertComplete(await FollowedAsync(a), "a");
        await a.ShellAsync($"kill {follower}");

        follower = await c.ShellAsync(Follow);
        try
        {
            await lab.UntilAsync(async () => (await FollowedAsync(c)).Count > 0, "c follows the log");
            await a.ShellAsync("sync -f /var/lib/holdfast/log"); // A power cut loses unflushed output.
            await a.PowerOffAsync();
            await lab.UntilAsync(
                async () => (await FollowedAsync(c))[^1].Node == "b",
                "the follower shows the new owner"
            );
            Assert.Matches("warning: The log of node a is missing", await c.ShellAsync("holdfast logs counter 2>&1"));
            await cluster.RefusedAsync(c, 5, "logs.unavailable", "logs", "--node", "a");
            Assert.Matches(
                "warning: nodes/a: Node a cannot be reached",
                await c.ShellAsync("holdfast support-bundle --out /tmp/bundle.tar.gz 2>&1")
            );
            var bundle = await c.ShellAsync("tar -xzOf /tmp/bundle.tar.gz && rm /tmp/bundle.tar.gz");
            AssertComplete(Parse(bundle), "b");
            Assert.DoesNotMatch("pl4nted|PRIVATE KEY", bundle);

            await a.PowerOnAsync();
            await lab.AllUpAsync();
            await cluster.MoveAsync(c, "counter", "a");
            await lab.UntilAsync(
                async () => (await FollowedAsync(c)).DistinctBy(line => line.Epoch).Count() == 3,
                "the follower shows the move"
            );
            AssertComplete(await FollowedAsync(c), "a", "b", "a");
        }
        finally
        {
            await c.ShellAsync($"kill {follower}");
        }

        var merged = Parse(await cluster.CommandAsync(b, "logs", "counter", "--since", "1h"));
        AssertComplete(merged, "a", "b", "a");
        Assert.Equal(merged.GroupBy(line => line.Epoch).SelectMany(run => run), merged);
        Assert.Matches(
            "b events: Role counter is online",
            await cluster.CommandAsync(c, "logs", "--node", "b", "--since", "1h")
        );
    }

    [ClusterFact]
    [Slow]
    public async Task A_node_without_quorum_creates_a_support_bundle_and_records_who_asked()
    {
        var a = lab["a"];
        await lab.Cluster.ApplyAsync(
            a,
            Counter
                .Replace("counter", "alone", StringComparison.Ordinal)
                .Replace("[a, b]", "[a]", StringComparison.Ordinal)
        );
        await lab.OnlineAsync("alone", a);
        await lab["b"].PowerOffAsync();
        await lab["c"].PowerOffAsync();

        var output = await a.ShellAsync("holdfast support-bundle --out /tmp/alone.tar.gz 2>&1");

        Assert.Matches("warning: nodes/b: Node b cannot be reached", output);
        AssertComplete(
            Parse(await a.ShellAsync("tar -xzOf /tmp/alone.tar.gz --wildcards '*/alone.log' && rm /tmp/alone.tar.gz")),
            "a"
        );
        Assert.Matches(
            "user root .*/support-bundle: done",
            await a.ShellAsync("holdfast logs --node a --source events")
        );
    }

    [ClusterFact]
    [Slow]
    public async Task A_job_whose_only_node_is_down_is_blocked_and_says_why()
    {
        var (cluster, a, c) = (lab.Cluster, lab["a"], lab["c"]);
        await cluster.ApplyAsync(
            a,
            "{ kind: Job, name: bound, run: command, command: [/bin/true], placement: { required: [c] } }"
        );
        await lab.OnlineAsync("bound", c);

        await c.PowerOffAsync();

        await lab.UntilAsync(
            async () =>
                (await cluster.CommandAsync(a, "job", "show", "bound")).Contains(
                    "blocked on c: node c is down",
                    StringComparison.Ordinal
                ),
            "the job is blocked"
        );
    }

    private static string Follow =>
        ": >/tmp/followed; setsid holdfast logs counter --follow --since 1h </dev/null >>/tmp/followed 2>&1 & echo $!";

    /// <summary>Each start of the service counts from 1, so a restart, a lost line and a repeated one all show.</summary>
    private static void AssertComplete(List<Line> lines, params string[] owners)
    {
        var runs = lines.GroupBy(line => line.Epoch).ToList();
        Assert.Equal(owners, runs.Select(run => run.First().Node));
        Assert.All(runs, run =>
            Assert.Equal(run.Select((_, index) => $"{index + 1}"), run.Select(line => line.Number))
        );
    }

    private static async Task<List<Line>> FollowedAsync(LabHost host) =>
        Parse(await host.ShellAsync("cat /tmp/followed"));

    private static List<Line> Parse(string log) =>
        [
            .. Counted()
                .Matches(log)
                .Select(match => new Line(match.Groups[1].Value, match.Groups[2].Value, match.Groups[3].Value)),
        ];

    [GeneratedRegex(@" (\w) app: (\S+) (\d+) \$\{LOGIN\}")]
    private static partial Regex Counted();

    private sealed record Line(string Node, string Epoch, string Number);
}
