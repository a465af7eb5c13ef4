using System.Globalization;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.Tests.Labs.UpgradeSteps;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>From one build to another. In the long tier the other has a newer record format, with one more key. A writer and a service that beats run all the time.</summary>
[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Upgrade)]
public sealed class RollingUpgradeTests(ThreeNodesAndNextBuild lab, ITestOutputHelper output) : IClassFixture<ThreeNodesAndNextBuild>, IAsyncLifetime
{
    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_cluster_goes_from_one_build_to_the_next_under_load_by_planned_moves_alone()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await Cluster.ApplyAsync(a, Ledger);
        await Cluster.ApplyAsync(a, Declarations.Beating("beat", "10.77.0.181", 7181, "preferred-owners: [b]"));
        await Cluster.ApplyAsync(a, "{ kind: Job, name: pinned, run: command, command: [/usr/bin/true], placement: { required: [c] } }");
        await lab.OnlineAsync("pinned", c);
        await lab.OnlineAsync("ledger", a);
        await lab.OnlineAsync("beat", b);
        var writer = lab.Lab.Client.Start(["perl", "/opt/services/writer.pl", "10.77.0.180", "7180", "/opt/beats/acknowledged"]);
        await lab.UntilAsync(() => lab.Numbers("acknowledged").Count > 20, "the writer writes");

        // What a move costs here, by plan and one at a time: the measure for what the upgrade costs.
        foreach (var (role, home) in (IEnumerable<(string, string)>)[("ledger", "a"), ("beat", "b")])
        {
            foreach (var to in (string[])["c", home]) await Cluster.MoveAsync(a, role, to);
        }

        var begun = BootClock.Now;
        await lab.UntilAsync(() => AcknowledgedAt().Any(at => at > begun), "the writer writes on");
        var epochs = await EpochsAsync();

        // Not everywhere yet: nothing is touched.
        await InstallAsync(2, a, b);
        var refused = await Cluster.RefusedAsync(a, 4, "upgrade.not-installed", "cluster", "upgrade");
        Assert.Contains("c has 0.3.0", refused, StringComparison.Ordinal);
        await lab.UntilAsync(async () => (await Cluster.QueryAsync(a, "audit")).EnumerateArray()
            .Any(entry => entry.Text("what").Contains("/v1/upgrade", StringComparison.Ordinal) && entry.Text("outcome") == "refused (409)"), "the refusal is audited");
        Assert.All(await BuildsAsync(a), node => Assert.StartsWith("0.3.0", node.Text("agent"), StringComparison.Ordinal));

        // One node: the others are of the older build, and nothing that they could not read gets into the store.
        await InstallAsync(2, c);
        await Cluster.CommandAsync(a, "node", "upgrade", "c");
        await lab.OnlineAsync("pinned", c);
        await Cluster.CommandAsync(a, "delete", "pinned", "--yes");
        Assert.Equal(["0.3.0", "0.3.0", "0.4.0"], (await BuildsAsync(a)).Select(node => node.Text("agent").Split('+')[0]));
        var file = await c.WriteAsync(Declarations.Sleeping("told", "purpose: a key that the older build does not know"));
        if (Tier.IsLong)
        {
            Assert.Contains("'purpose'", await Cluster.RefusedAsync(c, 4, "format.not-yet", "apply", "-f", file), StringComparison.Ordinal);
            Assert.DoesNotContain(await Cluster.RolesAsync(a), role => role.Text("name") == "told");
        }

        await RequireUnhealthyNodeStopsUpgradeAsync(a, c);

        // Interrupted half-way, and taken up again by the node that is restarted in the course of it.
        await InterruptAsync(b);
        var told = await ResumeAsync(a);
        output.WriteLine(told);
        Assert.Equal(["0.4.0", "0.4.0", "0.4.0"], (await BuildsAsync(a)).Select(node => node.Text("agent").Split('+')[0]));
        Assert.All((await Cluster.QueryAsync(a, "node", "list")).EnumerateArray(), node => Assert.Equal("active", node.Text("intent")));
        if (Tier.IsLong) await Cluster.RefusedAsync(c, 4, "format.not-yet", "apply", "-f", file);

        await RequireMissingRoleReportedAsync(a);
        await WalkAsync(b, "cluster", "upgrade", "--finish");
        if (Tier.IsLong)
        {
            await Cluster.CommandAsync(c, "apply", "-f", file);
            await lab.OnlineAsync("told");
        }

        // What people had of it: every acknowledged number, one owner at a time, and owners that changed by plan alone.
        lab.Lab.Client.Send(writer.Id!.Value, Signal.Kill);
        var (acknowledged, kept) = (lab.Numbers("acknowledged"), await KeptAsync());
        output.WriteLine($"{acknowledged.Count} acknowledged");
        Assert.Empty(acknowledged.Except(kept));
        var runs = lab.Beats("beat").RequireOneAtATime();
        var pauses = runs.Zip(runs.Skip(1), (before, after) => (At: after.First, Length: after.First - before.Last)).ToList();
        var times = AcknowledgedAt();
        var waits = times.Zip(times.Skip(1), (before, after) => (At: after, Length: after - before)).ToList();
        foreach (var (role, silences) in (IEnumerable<(string, List<(TimeSpan At, TimeSpan Length)>)>)[("beat", pauses), ("ledger", waits)])
        {
            var (move, upgrade) = (silences.Where(silence => silence.At <= begun).Max(silence => silence.Length), silences.Where(silence => silence.At > begun).Max(silence => silence.Length));
            output.WriteLine($"{role} was away for {upgrade.TotalMilliseconds:0} ms at most; a planned move takes {move.TotalMilliseconds:0} ms");
        }

        // Nodes without roles come first, so that each role had to leave once, to a node that stays. How long that took is printed, not judged: what the machine does beside it has a part in that.
        Assert.Equal(epochs.Select(epoch => epoch + 1), await EpochsAsync());
        foreach (var role in (string[])["ledger", "beat"])
        {
            var history = (await Cluster.QueryAsync(a, "role", "show", role)).GetProperty("history").EnumerateArray().Select(decision => decision.Text("kind")).ToList();
            Assert.Empty(history.Except(["firstStart", "drain", "failback", "plannedMove"]));
            Assert.Contains("drain", history);
        }

        if (Tier.IsLong) await RequireOlderBuildRefusedAsync(a, c);
    }

    /// <summary>The command checks a node that an earlier call upgraded, before it restarts another.</summary>
    private async Task RequireUnhealthyNodeStopsUpgradeAsync(LabHost asked, LabHost upgraded)
    {
        await upgraded.ShellAsync("fallocate -l $(( $(df --output=avail -B1 /var/lib/holdfast | tail -1) - (200 << 20) )) /var/lib/holdfast/filler");
        var result = await asked.RunAsync(["holdfast", "cluster", "upgrade"], WalkLimit);
        await upgraded.ShellAsync("rm /var/lib/holdfast/filler");

        Assert.True(result.ExitCode == 4, $"{result.ExitCode}: {result.Output}");
        Assert.Matches($@"(?s)Node {upgraded.Name} runs .*MiB free.*\[upgrade\.unwell\]", result.Output);
        Assert.Equal(["0.3.0", "0.3.0", "0.4.0"], (await BuildsAsync(asked)).Select(node => node.Text("agent").Split('+')[0]));
    }

    private async Task RequireMissingRoleReportedAsync(LabHost asked)
    {
        await Cluster.ApplyAsync(asked, "roles: { broken: { resources: { service: { type: process, command: [/usr/bin/sleep, infinity], user: nobody, probes: [{ command: [/usr/bin/false], for: readiness }] } } } }");
        Assert.Matches("roles are not online: [^.]*broken", await ResumeAsync(asked));
        await Cluster.CommandAsync(asked, "delete", "broken", "--yes");
    }

    /// <summary>The older build is no way back from here: it neither joins nor starts anything, and says why.</summary>
    private async Task RequireOlderBuildRefusedAsync(LabHost a, LabHost c)
    {
        var token = await Cluster.TokenAsync(a);
        Assert.Contains("format", await Cluster.RefusedAsync(lab.Spare, 4, "node.outdated", "node", "join", "--token", token, "--address", lab.Spare.Address, "--node", "d"), StringComparison.Ordinal);
        await InstallAsync(1, c);
        await Cluster.CommandAsync(a, "node", "drain", "c");
        await lab.UntilAsync(async () => (await Cluster.NodeAsync(a, "c")).GetProperty("roles").GetArrayLength() == 0, "c has no roles");
        c.Send(c.Find(ProductProcess.Leash)[0], Signal.Terminate);
        await lab.UntilAsync(async () => (await Cluster.TryCommandAsync(c, "cluster", "status")) is { ExitCode: 4 } status && status.Output.TrimEnd().EndsWith("[format.too-new]", StringComparison.Ordinal), "the older build says that it cannot read the store");
        Assert.Equal("down", (await Cluster.NodeAsync(a, "c")).Text("state"));

        await InstallAsync(2, c);
        c.Send(c.Find(ProductProcess.Leash)[0], Signal.Terminate);
        await lab.AllUpAsync();
    }

    [ClusterFact]
    public async Task The_timing_changes_while_everything_runs_and_back()
    {
        var a = lab["a"];
        await Cluster.ApplyAsync(a, Declarations.Beating("steady", "10.77.0.182", 7182));
        await lab.OnlineAsync("steady");
        var started = Cluster.Hosts.ToDictionary(host => host.Name, host => EtcdOf(host).Process);
        await Cluster.RefusedAsync(a, 2, "profile.unknown", "cluster", "profile", "hasty");

        var quick = await ChangeTimingAsync(a, "lan");
        if (quick.Refused is { } unfit)
        {
            // The machine is too busy for such leases now, which is what is measured first: then nothing may have changed.
            Assert.EndsWith("[profile.unfit]", unfit, StringComparison.Ordinal);
            Assert.Equal("wan", (await Cluster.QueryAsync(a, "cluster", "status")).Text("profile"));
            output.WriteLine(unfit);
        }
        else
        {
            await RequireTimingAsync("lan", "200");
            Assert.True(quick.Members[^1] < quick.Leases, "leases shrank before the members of etcd were quick");
        }

        var slow = await ChangeTimingAsync(a, "wan");
        Assert.Null(slow.Refused);
        await RequireTimingAsync("wan", "1500");

        // Members restart under long leases only, so no restart costs a role anything. What a busy machine does to short leases between the two is not what this is about.
        Assert.True(quick.Refused is not null || slow.Leases < slow.Members[0], "members of etcd were made slow before the leases grew");
        var runs = lab.Beats("steady").RequireOneAtATime();
        foreach (var (before, after) in runs.Zip(runs.Skip(1)))
            Assert.True(quick.Refused is null && before.Last > quick.Members[^1] && before.Last < slow.Leases, $"the role was not kept while leases were long: {before}, {after}; {quick}; {slow}");

        async Task RequireTimingAsync(string profile, string election)
        {
            Assert.Equal(profile, (await Cluster.QueryAsync(lab["c"], "cluster", "status")).Text("profile"));
            foreach (var host in Cluster.Hosts)
            {
                var etcd = EtcdOf(host);
                Assert.Equal(election, etcd.Election);
                Assert.True(quick.Refused is not null || etcd.Process != started[host.Name], $"{host.Name}: etcd was not restarted");
                started[host.Name] = etcd.Process;
            }
        }
    }

    /// <summary>What a change of timing did, by the times at which it told of its steps, on the machine's boot clock.</summary>
    private sealed record TimingSteps(string? Refused, IReadOnlyList<TimeSpan> Members, TimeSpan Leases)
    {
        public override string ToString() => $"members at {string.Join(", ", Members)}, leases at {Leases}";
    }

    private static async Task<TimingSteps> ChangeTimingAsync(LabHost host, string profile)
    {
        var result = await host.RunAsync(["bash", "-c", $"set -o pipefail; holdfast cluster profile {profile} 2>&1 | while IFS= read -r line; do read -r up _ </proc/uptime; echo \"$up $line\"; done"], TimeSpan.FromMinutes(3));
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (result.ExitCode != 0) return new(lines[^1], [], default);
        return new(null, [.. Times("its etcd member runs")], Times("every node's lease duration is").LastOrDefault());

        IEnumerable<TimeSpan> Times(string said) => lines.Where(line => line.Contains(said, StringComparison.Ordinal)).Select(line => TimeSpan.FromSeconds(double.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture)));
    }

    private static (int Process, string Election) EtcdOf(LabHost host)
    {
        var process = host.Find(ProductProcess.Etcd)[^1];
        var arguments = host.CommandLine(process);
        return (process, arguments[arguments.ToList().IndexOf("--election-timeout") + 1]);
    }

    /// <summary>The interrupted walk may already have restarted the node that is asked, whose agent is then away for a moment.</summary>
    private async Task<string> ResumeAsync(LabHost host)
    {
        CommandResult result = null!;
        await lab.UntilAsync(async () => (result = await host.RunAsync(["holdfast", "cluster", "upgrade"], TimeSpan.FromMinutes(4))).ExitCode != 5, $"the agent of {host.Name} is back");
        Assert.True(result.ExitCode == 0, $"{result.ExitCode}: {result.Output}");
        return result.Output;
    }

    /// <summary>Ends a walk as soon as it has begun to empty a node.</summary>
    private async Task InterruptAsync(LabHost host)
    {
        var walk = host.Start(["holdfast", "cluster", "upgrade"]);
        await lab.UntilAsync(async () => (await Cluster.QueryAsync(lab["c"], "node", "list")).EnumerateArray().Any(node => node.Text("intent") == "draining"), "the walk has begun");
        if (walk.Id is { } id) host.TrySend(id, Signal.Kill);
    }

    private async Task<IReadOnlyList<JsonElement>> BuildsAsync(LabHost asked) => [.. (await Cluster.QueryAsync(asked, "cluster", "upgrade", "--check")).GetProperty("nodes").EnumerateArray()];

    /// <summary>How often ledger and beat were given to a node so far.</summary>
    private async Task<IReadOnlyList<int>> EpochsAsync()
    {
        List<int> epochs = [];
        foreach (var role in (string[])["ledger", "beat"]) epochs.Add(int.Parse((await Cluster.RoleAsync(lab["a"], role)).Text("epoch").Split('.')[1], CultureInfo.InvariantCulture));
        return epochs;
    }

    /// <summary>When the ledger acknowledged a number, on the machine's boot clock.</summary>
    private List<TimeSpan> AcknowledgedAt() => [.. lab.Lines("acknowledged.times").Select(line => TimeSpan.FromSeconds(double.Parse(line, CultureInfo.InvariantCulture)))];

    private async Task<HashSet<int>> KeptAsync()
    {
        var owner = await lab.OnlineAsync("ledger");
        return [.. (await owner.ShellAsync($"cat {Data}")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
    }
}
