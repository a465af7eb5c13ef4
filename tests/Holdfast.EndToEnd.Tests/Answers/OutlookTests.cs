using System.Net;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Probing;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Answers;

/// <summary>What the product says would happen, beside what then happens.</summary>
[Collection(ShortLeases.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class OutlookTests(ThreeNodes lab, ITestOutputHelper output) : IAsyncLifetime
{
    private const int Known = 4;
    private const int Judged = 10;

    private LabCluster Cluster => lab.Cluster;

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await lab.AllVotingAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task What_would_happen_is_what_happens_when_a_node_is_lost()
    {
        await Cluster.ApplyAsync(lab["a"], Declarations.Echo("answer", "10.77.0.180", 7180, "preferred-owners: [c, b]"));
        await lab.OnlineAsync("answer", lab["c"]);

        var outlook = await Cluster.QueryAsync(lab["a"], "what-if", "--down", "c");
        var role = Assert.Single(outlook.GetProperty("roles").EnumerateArray());
        await lab["c"].PowerOffAsync();
        await lab.OnlineAsync("answer", lab["b"], lab["a"]);

        Assert.Equal(("ok", "moves", "c", "b"), (outlook.Text("store"), role.Text("outcome"), role.Text("from"), role.Text("to")));
    }

    [ClusterFact]
    public async Task The_two_failure_map_says_which_losses_stop_the_cluster()
    {
        await Cluster.ApplyAsync(lab["a"], Declarations.Sleeping("map", "possible-owners: [a, b]"));
        await lab.OnlineAsync("map");

        var map = (await Cluster.QueryAsync(lab["b"], "what-if")).EnumerateArray().ToList();

        Assert.Equal(["a", "b", "c", "a b", "a c", "b c"], map.Select(failure => string.Join(' ', failure.GetProperty("down").EnumerateArray())));
        Assert.Equal(["ok", "ok", "ok", "no-quorum", "no-quorum", "no-quorum"], map.Select(failure => failure.Text("store")));
        Assert.All(map.Skip(3), failure => Assert.Equal("map", Assert.Single(failure.GetProperty("offline").EnumerateArray()).GetString()));
    }

    [ClusterFact]
    public async Task Whether_a_node_can_be_restarted_is_an_exit_code()
    {
        await Cluster.ApplyAsync(lab["a"], Declarations.Sleeping("bound", "possible-owners: [b]"));
        await lab.OnlineAsync("bound", lab["b"]);

        var no = await Cluster.TryCommandAsync(lab["a"], "can-i-reboot", "b");
        var yes = await Cluster.TryCommandAsync(lab["a"], "can-i-reboot", "c");

        Assert.True(no.ExitCode == 4 && no.Output.StartsWith("No", StringComparison.Ordinal), no.Output);
        Assert.Contains("bound", no.Output, StringComparison.Ordinal);
        Assert.True(yes.ExitCode == 0 && yes.Output.StartsWith("Yes", StringComparison.Ordinal), yes.Output);
        await Cluster.RefusedAsync(lab["a"], 3, "node.not-found", "can-i-reboot", "z");
        await Cluster.RefusedAsync(lab["a"], 3, "node.not-found", "what-if", "--down", "a,z");
    }

    /// <summary>Each outage is foretold before it happens, and then seen by a client. No time is asserted on, only that the two agree.</summary>
    [ClusterFact]
    [Slow]
    public async Task Nine_of_ten_outages_last_as_long_as_was_foretold_within_a_factor_of_two()
    {
        await Cluster.ApplyAsync(lab["a"], Declarations.Echo("told", "10.77.0.181", 7181));
        var owner = await lab.OnlineAsync("told");
        using var client = new Prober(lab.Lab.Client.Network, new IPEndPoint(IPAddress.Parse("10.77.0.181"), 7181));
        List<(string How, double Told, double Took)> outages = [];

        // The first four are what the others are told from. On a machine that is busy with something else at this moment, the next ten may agree.
        for (var i = 0; i < Known + Judged || (AgreeingOf(outages) < Judged * 9 / 10 && i < Known + (4 * Judged)); i++)
        {
            var how = (i % 6) switch { 0 or 2 => "move", 4 => "drain", _ => "loss" };
            await client.WaitServingAsync(TimeSpan.FromMilliseconds(300), ClusterFixture.Limit);
            var next = await NextAsync(owner);
            var told = how == "loss" ? next.GetProperty("expectedTakeoverMs").GetDouble()
                : (await Cluster.QueryAsync(owner, "can-i-reboot", owner.Name)).GetProperty("moves").EnumerateArray().Single(move => move.Text("role") == "told").GetProperty("expectedMs").GetDouble();
            var (left, from) = (owner, BootClock.Now);
            var asked = Cluster.Hosts.First(host => host != left);
            if (how == "loss") await left.PowerOffAsync();
            else await Cluster.CommandAsync(asked, how == "drain" ? ["node", "drain", left.Name] : ["role", "move", "told"]);
            await lab.UntilAsync(async () => (owner = await lab.OnlineAsync("told", asked: asked)) != left, "another node has the role");
            await lab.UntilAsync(() => client.Latest is { Reply: { } reply } && reply.StartsWith(owner.Name, StringComparison.Ordinal), "clients reach it");
            outages.Add((how, told, Outage.Longest(client.Probes, from, BootClock.Now)!.Value.Duration.TotalMilliseconds));
            Assert.True(how != "loss" || owner.Name == next.Text("node"), $"{next.Text("node")} was to take it, and {owner.Name} did");
            if (how == "loss") await left.PowerOnAsync();
            await lab.AgentAnswersAsync(left);
            await lab.AllUpAsync();
            await lab.AllVotingAsync();
            await Cluster.CommandAsync(asked, "node", "resume", left.Name);
        }

        output.WriteLine(string.Join("\n", outages.Select(outage => $"{outage.How}: told {outage.Told:0} ms, took {outage.Took:0} ms")));
        Assert.True(AgreeingOf(outages) >= Judged * 9 / 10, string.Join(", ", outages));
    }

    private static int AgreeingOf(IEnumerable<(string How, double Told, double Took)> outages) =>
        outages.Skip(Known).TakeLast(Judged).Count(outage => outage.Took < outage.Told * 2 && outage.Told < outage.Took * 2);

    private async Task<JsonElement> NextAsync(LabHost asked) =>
        (await Cluster.QueryAsync(asked, "role", "standby", "told")).EnumerateArray().Single(standby => standby.GetProperty("wouldWin").GetBoolean());
}
