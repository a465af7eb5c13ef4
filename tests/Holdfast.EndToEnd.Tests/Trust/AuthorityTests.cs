using System.Globalization;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Trust;

/// <summary>The certificate authority of a cluster is replaced while roles run.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class AuthorityTests(ThreePatientNodesAndSpare lab, ITestOutputHelper output) : IClassFixture<ThreePatientNodesAndSpare>, IAsyncLifetime
{
    private const string Trust = "/var/lib/holdfast/trust";
    private const string Numbers = "/srv/ledger/numbers";

    private LabHost A => lab["a"];

    private LabHost B => lab["b"];

    private LabHost C => lab["c"];

    private LabHost D => lab.Spare;

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task The_authority_is_replaced_without_an_outage_and_waits_for_who_would_be_locked_out()
    {
        await Cluster.CommandAsync(D, "node", "join", "--client", "--token", await Cluster.TokenAsync(A), "--address", D.Address, "--node", "d");
        await Cluster.ApplyAsync(A, Declarations.Beating("lasting", "10.77.0.192", 7192, "preferred-owners: [b]"));
        await lab.OnlineAsync("lasting", B);
        var (token, before) = (await Cluster.TokenAsync(B), await AuthorityAsync(A));
        await B.ShellAsync($"cp {Trust}/node.crt /tmp/first.crt");
        await D.StopProductAsync();

        // It is named, and until it is back everything that was trusted still is.
        var held = await Cluster.RefusedAsync(A, 4, "authority.node-down", "cluster", "authority", "replace");
        Assert.Contains("d is down and does not trust the new authority yet", held, StringComparison.Ordinal);
        Assert.Equal(before, await AuthorityAsync(B));
        Assert.Equal(["d"], (await Cluster.QueryAsync(B, "cluster", "authority", "show")).GetProperty("behind").EnumerateArray().Select(node => node.GetString()));
        foreach (var port in (int[])[2379, 7443]) Assert.Contains(" 200 ", await AskAsync("/tmp/first.crt", port), StringComparison.Ordinal);
        D.StartProduct();
        await lab.AgentAnswersAsync(D);

        // Another node goes on with it.
        await lab.UntilAsync(async () => (await Cluster.NodeAsync(A, "d")).Text("state") == "up", "the client machine is up");
        var steps = await ReplaceAsync(B);
        Assert.Contains("resuming the unfinished replacement", steps, StringComparison.Ordinal);

        Assert.NotEqual(before, await AuthorityAsync(A));
        await lab.UntilAsync(async () => (await Cluster.QueryAsync(A, "cluster", "authority", "show")).GetProperty("behind").GetArrayLength() == 0, "everybody followed");
        foreach (var host in lab.Lab.Hosts.Where(host => host.Name is "a" or "b" or "c" or "d"))
            Assert.Equal("1", (await host.ShellAsync($"grep -c BEGIN {Trust}/ca.crt; openssl verify -CAfile {Trust}/ca.crt {Trust}/node.crt >/dev/null")).Trim());
        foreach (var port in (int[])[2379, 7443])
        {
            Assert.Contains(" 200 ", await AskAsync($"{Trust}/node.crt", port), StringComparison.Ordinal);
            Assert.DoesNotContain("HTTP", await AskAsync("/tmp/first.crt", port), StringComparison.Ordinal); // Not even a connection, though the record still names it.
        }

        Assert.Single(lab.Beats("lasting").RequireOneAtATime()); // The role never stopped, through two restarts of each member of etcd.
        Assert.All((await Cluster.QueryAsync(B, "node", "list")).EnumerateArray(), node => Assert.Equal("up", node.Text("state")));

        await Cluster.CommandAsync(A, "node", "evict", "d", "--yes");
        await lab.ClearAsync(D);
        await Cluster.RefusedAsync(D, 6, "token.authority-replaced", "node", "join", "--token", token, "--address", D.Address, "--node", "d");
    }

    [ClusterFact]
    public async Task Who_replaces_it_may_die_in_the_middle_and_a_node_that_was_left_out_says_so_and_joins_again()
    {
        await Cluster.ApplyAsync(B, Ledger);
        await lab.OnlineAsync("ledger", B);
        var writer = lab.Lab.Client.Start(["perl", "/opt/services/writer.pl", "10.77.0.193", "7193", "/opt/beats/acknowledged"]);
        await lab.UntilAsync(() => lab.Numbers("acknowledged").Count > 20, "the writer writes");

        if (Tier.IsLong) await InterruptReplacementAsync();

        // Another takes the place of c, which misses the next one altogether.
        await C.PowerOffAsync();
        await Cluster.CommandAsync(A, "node", "evict", "c", "--yes");
        await Cluster.CommandAsync(D, "node", "join", "--token", await Cluster.TokenAsync(A), "--address", D.Address, "--node", "d");
        await lab.UntilAsync(async () => (await Cluster.NodeAsync(A, "d")).Text("state") == "up", "d is up");
        output.WriteLine(await ReplaceAsync(A));
        await C.PowerOnAsync();
        await lab.UntilAsync(async () => (await Cluster.TryCommandAsync(C, "cluster", "status")).Output.Contains("replaced its certificate authority without node c", StringComparison.Ordinal), "c says why it is alone");
        Assert.Empty(C.Find(ProductProcess.Etcd));
        await Cluster.RefusedAsync(C, 4, "recover.locked-out", "cluster", "recover", "--yes");

        await Cluster.CommandAsync(A, "node", "evict", "d", "--yes");
        await lab.ClearAsync(D);
        await lab.ClearAsync(C);
        await Cluster.CommandAsync(C, "node", "join", "--token", await Cluster.TokenAsync(B), "--address", C.Address, "--node", "c");
        await lab.AllUpAsync();

        lab.Lab.Client.Send(writer.Id!.Value, Signal.Kill);
        var acknowledged = lab.Numbers("acknowledged");
        output.WriteLine($"{acknowledged.Count} acknowledged");
        Assert.Empty(acknowledged.Except((await B.ShellAsync($"cat {Numbers}")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(number => int.Parse(number, CultureInfo.InvariantCulture))));
        Assert.Equal(["firstStart"], (await Cluster.QueryAsync(A, "role", "show", "ledger")).GetProperty("history").EnumerateArray().Select(decision => decision.Text("kind"))); // It was where it is all the time.
    }

    /// <summary>The new one signs already, and the node that sees to it loses its power.</summary>
    private async Task InterruptReplacementAsync()
    {
        A.Start(["holdfast", "cluster", "authority", "replace"]);
        // This phase can be as short as a second, which a command could miss.
        await lab.UntilAsync(async () => (await B.LookAsync("authority"))?.TryGetProperty("former", out var former) == true && former.ValueKind == JsonValueKind.Object, "the new authority signs");
        await A.PowerOffAsync();
        await lab.UntilAsync(async () => await Cluster.TryCommandAsync(B, "cluster", "authority", "replace") is { ExitCode: 4 } held && held.Output.Contains("a is down", StringComparison.Ordinal) && held.Output.TrimEnd().EndsWith("[authority.node-down]", StringComparison.Ordinal), "b says that a holds it up"); // Not before the store has a leader again.
        await A.PowerOnAsync();
        await lab.AllUpAsync();
        output.WriteLine(await ReplaceAsync(B));
    }

    private static string Ledger => $$"""
        roles:
          ledger:
            preferred-owners: [b]
            resources:
              folder: { type: script, online: [/usr/bin/install, -d, -o, nobody, /srv/ledger], offline: [/usr/bin/true], user: root }
              address: { type: ip-address, address: 10.77.0.193/24 }
              service:
                type: process
                command: [/usr/bin/perl, /opt/services/ledger.pl, "7193", {{Numbers}}]
                user: nobody
                depends-on: [folder, address]
                probes:
                  - { tcp: "127.0.0.1:7193" }
        """;

    /// <summary>It takes longer than other commands: every member of etcd restarts twice.</summary>
    private static async Task<string> ReplaceAsync(LabHost host)
    {
        var result = await host.RunAsync(["holdfast", "cluster", "authority", "replace"], TimeSpan.FromMinutes(4));
        Assert.True(result.ExitCode == 0, $"{result.ExitCode}: {result.Output}");
        return result.Output;
    }

    private async Task<string> AuthorityAsync(LabHost asked) => (await Cluster.QueryAsync(asked, "cluster", "authority", "show")).GetProperty("present").Text("fingerprint");

    /// <summary>The first line of what a answers b with; empty when there was no connection.</summary>
    private async Task<string> AskAsync(string certificate, int port) => await B.ShellAsync($"""
        printf 'GET {(port == 7443 ? "/v1/peer/events?limit=1" : "/version")} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n' |
            openssl s_client -quiet -connect {A.Address}:{port} -CAfile {Trust}/ca.crt -cert {certificate} -key {Trust}/node.key 2>/dev/null | head -1
        """);
}
