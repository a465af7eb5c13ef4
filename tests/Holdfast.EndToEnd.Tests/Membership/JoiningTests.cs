using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Membership;

/// <summary>What a machine that wants to join may do wrong: each is refused in one line, leaves nothing, and the machine can join afterwards.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class JoiningTests(TwoNodesAndSpare lab) : IClassFixture<TwoNodesAndSpare>, IAsyncLifetime
{
    private LabHost A => lab["a"];

    private LabHost C => lab.Spare;

    private LabCluster Cluster => lab.Cluster;

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await RequireUnconfiguredAsync();
    }

    public async Task DisposeAsync()
    {
        if (!(await Cluster.SeeAsync(A, "nodes")).EnumerateArray().Any(node => node.Text("name") == "c")) return;
        await Cluster.CommandAsync(A, "node", "evict", "c", "--yes");
        await lab.ClearAsync(C);
    }

    [ClusterFact]
    public async Task A_token_can_be_used_once()
    {
        var token = await Cluster.TokenAsync(A);
        await JoinAsync(C, token);
        await Cluster.CommandAsync(A, "node", "evict", "c", "--yes");
        await lab.ClearAsync(C);

        var error = await Cluster.RefusedAsync(C, 6, "token.used", "node", "join", "--token", token, "--address", C.Address, "--node", "c");

        Assert.Contains("already used, by c", error, StringComparison.Ordinal);
        Assert.Contains("holdfast cluster token", error, StringComparison.Ordinal);
        await RequireNothingDoneAsync();
    }

    [ClusterFact]
    public async Task A_revoked_token_admits_nobody()
    {
        var token = await Cluster.TokenAsync(A);
        var id = token.Split('.')[1];
        Assert.Contains(id, await Cluster.CommandAsync(A, "cluster", "token", "--list"), StringComparison.Ordinal);

        await Cluster.CommandAsync(A, "cluster", "token", "--revoke", token);

        await Cluster.RefusedAsync(C, 6, "token.unknown", "node", "join", "--token", token, "--address", C.Address);
        Assert.DoesNotContain(id, await Cluster.CommandAsync(A, "cluster", "token", "--list"));
        Assert.DoesNotContain(token, await Cluster.CommandAsync(A, "audit"));
        await RequireNothingDoneAsync();
    }

    [ClusterFact]
    public async Task A_join_that_broke_off_is_repeated_with_its_token_by_the_same_machine_only()
    {
        var token = await Cluster.TokenAsync(A);
        await C.ShellAsync("mkdir /var/lib/holdfast/node.json.new"); // It is admitted and cannot write down who it is.
        var (broken, _) = (await Cluster.TryCommandAsync(C, "node", "join", "--token", token, "--address", C.Address, "--node", "c"), await C.ShellAsync("rmdir /var/lib/holdfast/node.json.new"));

        Assert.NotEqual(0, broken.ExitCode);
        await RequireUnconfiguredAsync();
        await C.ShellAsync("cd /var/lib/holdfast/trust && test ! -e cluster.key && mv node.key kept");
        await Cluster.RefusedAsync(C, 6, "token.used", "node", "join", "--token", token, "--address", C.Address, "--node", "c");
        await C.ShellAsync("cd /var/lib/holdfast/trust && mv kept node.key");

        await JoinAsync(C, token);

        await lab.UntilAsync(async () => (await Cluster.NodeAsync(A, "c")).Text("state") == "up", "c is up");
        Assert.True((await Cluster.NodeAsync(A, "c")).GetProperty("voter").GetBoolean());
    }

    // With generation 0, a voter that does not list it yet would look like a cluster that was recovered without it.
    [ClusterFact]
    public async Task A_new_voter_knows_the_generation_before_it_can_read_the_store()
    {
        const string Identity = "/var/lib/holdfast/node.json";
        var token = await Cluster.TokenAsync(A);
        await C.ShellAsync("echo 'table inet etcd { chain out { type filter hook output priority 0; tcp dport 2379 reject; }; }' | nft -f -");

        var joining = JoinAsync(C, token);
        string saved;
        try
        {
            saved = await C.ShellAsync($"until test -e {Identity}; do sleep 0.1; done; cat {Identity}");
        }
        finally
        {
            await C.ShellAsync("nft delete table inet etcd");
            await joining;
        }

        Assert.Matches(@"""generation"":\s*1\b", saved);
    }

    [ClusterFact]
    public async Task A_voter_whose_etcd_port_is_taken_is_refused_and_keeps_its_token()
    {
        var token = await Cluster.TokenAsync(A);
        var listener = await C.ShellAsync(
            """
            perl -MIO::Socket::INET -e '
                my $socket = IO::Socket::INET->new(LocalAddr => "127.0.0.1:2379", Listen => 1, ReuseAddr => 1) or die $!;
                if (my $child = fork) { print $child; exit }
                close STDOUT; close STDERR; sleep 600'
            """);
        try
        {
            await Cluster.RefusedAsync(C, 4, "etcd.port-in-use", "node", "join", "--token", token, "--address", C.Address, "--node", "c");
            await Cluster.RefusedAsync(C, 4, "etcd.port-in-use", "cluster", "create", "other", "--address", C.Address);
        }
        finally
        {
            await C.ShellAsync($"kill {listener}");
        }

        await RequireNothingDoneAsync(token);
        if (!Tier.IsLong) await RequireJoinsAsync(token);
    }

    [ClusterFact]
    public async Task A_join_fails_when_etcd_exits_and_the_node_votes_once_that_is_repaired()
    {
        string[] join = ["node", "join", "--token", await Cluster.TokenAsync(A), "--address", C.Address, "--node", "c"];
        await C.ShellAsync("mount --bind /bin/false /usr/bin/etcd");
        try
        {
            Assert.Contains("etcd exited", await Cluster.RefusedAsync(C, 4, "etcd.not-voting", join));
        }
        finally
        {
            await C.ShellAsync("umount --lazy /usr/bin/etcd");
        }

        await lab.UntilAsync(
            async () => (await Cluster.NodeAsync(A, "c")).GetProperty("voter").GetBoolean(), "c votes");
    }

    [ClusterFact]
    public async Task A_wrong_token_is_refused()
    {
        var token = (await Cluster.TokenAsync(A)).Split('.');
        token[2] = new string('0', token[2].Length);

        await Cluster.RefusedAsync(C, 6, "token.unknown", "node", "join", "--token", string.Join('.', token), "--address", C.Address, "--node", "c");

        await RequireNothingDoneAsync();
    }

    [ClusterFact]
    public async Task A_token_of_another_authority_reaches_nobody()
    {
        var token = (await Cluster.TokenAsync(A)).Split('.');
        token[3] = new string('0', token[3].Length);

        await Cluster.RefusedAsync(C, 6, "join.not-this-cluster", "node", "join", "--token", string.Join('.', token), "--address", C.Address, "--node", "c");

        await RequireNothingDoneAsync();
    }

    [ClusterFact]
    public async Task A_token_that_was_not_copied_whole_is_refused_and_can_still_be_used()
    {
        var token = await Cluster.TokenAsync(A);

        var error = await Cluster.RefusedAsync(C, 2, "token.malformed", "node", "join", "--token", token[..^30], "--address", C.Address, "--node", "c");

        Assert.Contains("Copy the complete token", error, StringComparison.Ordinal);
        await RequireNothingDoneAsync(token);
    }

    [ClusterFact]
    public async Task A_name_that_exists_is_refused_without_using_the_token()
    {
        var token = await Cluster.TokenAsync(A);

        var error = await Cluster.RefusedAsync(C, 4, "node.exists", "node", "join", "--token", token, "--address", C.Address, "--node", "b");

        Assert.Contains(lab["b"].Address, error, StringComparison.Ordinal);
        await RequireNothingDoneAsync(token);
    }

    [ClusterFact]
    public async Task An_address_of_another_machine_is_refused_without_using_the_token()
    {
        var token = await Cluster.TokenAsync(A);

        var error = await Cluster.RefusedAsync(C, 2, "address.not-local", "node", "join", "--token", token, "--address", "10.77.0.99", "--node", "c");

        Assert.Contains(C.Address, error, StringComparison.Ordinal); // It names what would be right.
        await RequireNothingDoneAsync(token);
    }

    [ClusterFact]
    public async Task A_name_that_cannot_be_one_is_refused_without_using_the_token()
    {
        var token = await Cluster.TokenAsync(A);

        await Cluster.RefusedAsync(C, 2, "name.invalid", "node", "join", "--token", token, "--address", C.Address, "--node", "Node_C");

        await RequireNothingDoneAsync(token);
    }

    [ClusterFact]
    public async Task A_cluster_that_cannot_be_reached_leaves_nothing_behind()
    {
        var token = await Cluster.TokenAsync(A);
        await C.PullCableAsync();
        try
        {
            await Cluster.RefusedAsync(C, 5, "node.unreachable", "node", "join", "--token", token, "--address", C.Address, "--node", "c");
        }
        finally
        {
            await C.PlugCableAsync();
        }

        await RequireNothingDoneAsync(token);
    }

    [ClusterFact]
    public async Task A_join_waits_for_a_store_that_has_no_answer_just_then()
    {
        var token = await Cluster.TokenAsync(A);
        var member = Assert.Single(lab["b"].Find(ProductProcess.Etcd)); // One of two: without it there is no majority.
        Task joining;
        lab["b"].Send(member, Signal.Stop);
        try
        {
            joining = JoinAsync(C, token);
            await Task.WhenAny(joining, Task.Delay(TimeSpan.FromSeconds(5), TimeProvider.System)); // Long enough to be told that there is no answer.
        }
        finally
        {
            lab["b"].Send(member, Signal.Continue);
        }

        await joining;

        await lab.UntilAsync(async () => (await Cluster.NodeAsync(A, "c")).Text("state") == "up", "c is up");
    }

    [ClusterFact]
    public async Task A_node_whose_state_folder_takes_nothing_keeps_its_agent_while_another_joins()
    {
        const string State = "/var/lib/holdfast";
        var b = lab["b"];
        var agents = b.Find(ProductProcess.Agent);
        await b.ShellAsync($"mkdir {State}/node.json.new"); // What it has to write down of the voters cannot be written, as on a disk that is full.
        try
        {
            await JoinAsync(C, await Cluster.TokenAsync(A));
            await lab.UntilAsync(async () => (await b.ShellAsync($"grep node.housekeeping {State}/events.jsonl || true")).Contains("voter list update", StringComparison.Ordinal), "b has tried to write them down");
            Assert.Equal(agents, b.Find(ProductProcess.Agent));
        }
        finally
        {
            await b.ShellAsync($"rmdir {State}/node.json.new");
        }

        await lab.UntilAsync(async () => (await b.ShellAsync($"cat {State}/node.json")).Contains(C.Address, StringComparison.Ordinal), "b has written them down");
    }

    [ClusterFact]
    public async Task A_node_cannot_join_or_create_a_second_time()
    {
        var token = await Cluster.TokenAsync(A);

        await Cluster.RefusedAsync(A, 4, "node.configured", "node", "join", "--token", token, "--address", A.Address, "--node", "a2");
        await Cluster.RefusedAsync(A, 4, "node.configured", "cluster", "create", "other", "--address", A.Address, "--node", "a");

        await RequireNothingDoneAsync(token);
    }

    [ClusterFact]
    public async Task A_machine_joins_with_a_token_after_every_refusal_that_spares_it()
    {
        var token = await Cluster.TokenAsync(A);
        await Cluster.RefusedAsync(C, 2, "token.malformed", "node", "join", "--token", token[..^30], "--address", C.Address, "--node", "c");
        await Cluster.RefusedAsync(C, 4, "node.exists", "node", "join", "--token", token, "--address", C.Address, "--node", "b");
        await Cluster.RefusedAsync(C, 2, "address.not-local", "node", "join", "--token", token, "--address", "10.77.0.99", "--node", "c");
        await Cluster.RefusedAsync(C, 2, "name.invalid", "node", "join", "--token", token, "--address", C.Address, "--node", "Node_C");
        await Cluster.RefusedAsync(A, 4, "node.configured", "node", "join", "--token", token, "--address", A.Address, "--node", "a2");

        await RequireJoinsAsync(token);
    }

    [ClusterFact]
    public async Task A_build_that_cannot_read_the_cluster_s_records_is_refused()
    {
        var answer = await C.ShellAsync($$"""
            curl -sk -H 'Content-Type: application/json' https://{{A.Address}}:7443/v1/peer/join \
              -d '{"tokenId":"","tokenSecret":"","node":"c","address":"{{C.Address}}","apiPort":7443,"witness":false,"certificateRequest":"","format":1}'
            """);

        Assert.Contains("node.outdated", answer, StringComparison.Ordinal);
    }

    /// <summary>A join and its eviction take ten seconds, so only the long tier has one after each refusal.</summary>
    private async Task RequireNothingDoneAsync(string? token = null)
    {
        await RequireUnconfiguredAsync();
        Assert.Equal(["a", "b"], (await Cluster.QueryAsync(A, "node", "list")).EnumerateArray().Select(node => node.Text("name")));
        Assert.Empty(C.Find(ProductProcess.Etcd));

        if (Tier.IsLong) await RequireJoinsAsync(token ?? await Cluster.TokenAsync(A));
    }

    private async Task RequireJoinsAsync(string token)
    {
        await JoinAsync(C, token);

        await lab.UntilAsync(async () => (await Cluster.NodeAsync(A, "c")).Text("state") == "up", "c is up");
        Assert.True((await Cluster.NodeAsync(A, "c")).GetProperty("voter").GetBoolean());
    }

    private async Task JoinAsync(LabHost host, string token) => await Cluster.CommandAsync(host, "node", "join", "--token", token, "--address", host.Address, "--node", host.Name);

    private Task<string> RequireUnconfiguredAsync() => Cluster.RefusedAsync(C, 4, "node.unconfigured", "cluster", "status");
}
