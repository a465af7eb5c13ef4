using System.Net;
using System.Net.Sockets;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Two members and a witness with a shared disk and a second network.</summary>
public sealed class TwoNetworks() : ClusterFixture(["a", "b", "w"], lastIsWitness: true, profile: "standard")
{
    /// <inheritdoc/>
    protected override string SecondSubnet => "10.78.0.";

    /// <inheritdoc/>
    protected override async Task PrepareAsync() => await Lab.AddSharedDiskAsync("data", 128 << 20);
}

/// <summary>
/// A role survives outages of the store and the network. HOLDFAST_LONG=1 makes the outages last 10 to 60 s and
/// repeats them with the <c>lan</c> profile.
/// </summary>
[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class OutageTests(TwoNetworks lab, ITestOutputHelper output) : IClassFixture<TwoNetworks>, IAsyncLifetime
{
    private const string Role = "outage";
    private const string Address = "10.77.0.170";
    private const string SecondAddress = "10.78.0.170";
    private const int BeatPort = 7170;
    private const int SessionPort = 7171;

    private LabHost Owner => lab["a"];

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await SetSecondAddressesAsync(_ => "none");
        await lab.Cluster.ApplyAsync(
            Owner,
            $$"""
            roles:
              {{Role}}:
                preferred-owners: [a, b]
                resources:
                  address: { type: ip-address, address: {{Address}}/24 }
                  second: { type: ip-address, address: {{SecondAddress}}/24 }
                  data: { type: disk, device: /dev/shared/data, target: /srv/data }
                  session:
                    type: process
                    command: [/usr/bin/perl, /opt/services/session.pl, "{{Address}}:{{SessionPort}}"]
                    user: nobody
                    depends-on: [address]
                  beat:
                    type: process
                    command: [/usr/bin/perl, /opt/services/beat.pl, "{{BeatPort}}", /opt/beats]
                    user: nobody
                    depends-on: [session, data]
                    probes:
                      - { tcp: "{{Address}}:{{BeatPort}}", interval: 200ms }
            """
        );
        await lab.OnlineAsync(Role, Owner);
    }

    public async Task DisposeAsync()
    {
        await lab.Lab.EndSilenceAsync();
        foreach (var host in lab.Cluster.Hosts)
            host.ResumeStore();
        output.WriteLine((await lab.Cluster.TryCommandAsync(Owner, "events", "--limit", "40")).Output);
    }

    [ClusterFact]
    public Task A_stalled_store_does_not_interrupt_the_role() =>
        WithEachProfileAsync(async () =>
        {
            foreach (var host in lab.Cluster.Hosts)
                host.StallStore();

            await StaysInAsync("failsafe", seconds: 60);

            List<System.Text.Json.JsonElement> nodes = [];
            await lab.UntilAsync(
                async () =>
                {
                    nodes = [.. (await lab.Cluster.SeeAsync(Owner, "nodes")).EnumerateArray()];
                    return nodes.TrueForAll(node => node.GetProperty("leaseAgeMs").GetDouble() > 5000);
                },
                "every lease in the store is overdue"
            );
            Assert.All(nodes, node => Assert.Equal("up", node.Text("state")));
            Assert.StartsWith("a ", await lab.AskAsync(Address, BeatPort), StringComparison.Ordinal);
            foreach (var host in lab.Cluster.Hosts)
                host.ResumeStore();
        });

    [ClusterFact]
    public Task A_second_network_keeps_the_role_running() =>
        WithEachProfileAsync(async () =>
        {
            await SetSecondAddressesAsync(host => host.SecondAddress!);
            await lab.Lab.SilenceAsync();

            await StaysInAsync("failsafe", seconds: 10);

            Assert.StartsWith("a ", await lab.AskAsync(SecondAddress, BeatPort), StringComparison.Ordinal);
            await lab.Lab.EndSilenceAsync();
        });

    [ClusterFact]
    public Task A_silent_network_suspends_the_role_and_its_connections_survive() =>
        WithEachProfileAsync(async () =>
        {
            using var session = await ConnectAsync();
            await RequireEchoAsync(session);
            await lab.Lab.SilenceAsync();

            var suspendedAt = await StaysInAsync("suspended", seconds: 30);

            Assert.False(await Owner.HasAddressAsync(Address));
            Assert.False(lab.Beats(Role).BeatsOn("a", suspendedAt));
            var backAt = await lab.Lab.EndSilenceAsync();
            await lab.UntilAsync(() => lab.Beats(Role).BeatsOn("a", backAt), "the role resumes");
            await RequireEchoAsync(session);
            output.WriteLine($"Serving {(BootClock.Now - backAt).TotalSeconds:0.00} s after the network returned.");
        });

    [ClusterFact]
    public async Task A_suspended_owner_that_lost_its_lease_cleans_up_before_its_disk_is_used_again()
    {
        await Owner.PullCableAsync();
        var suspendedAt = await StaysInAsync("suspended", seconds: 0);
        await lab.UntilSafeAsync(
            async () => (await lab.Cluster.RoleAsync(lab["b"], Role)).Text("state") == "waiting",
            "the role waits for fencing"
        );

        await Owner.PlugCableAsync();

        await lab.UntilAsync(() => lab.Beats(Role).Runs().Count == 2, "the role starts again");
        Assert.True(lab.Beats(Role).RequireOneAtATime()[0].Last < suspendedAt);
        Assert.Equal(0, Owner.Resets);
    }

    private static async Task RequireEchoAsync(Socket session)
    {
        using var limit = new CancellationTokenSource(ClusterFixture.Limit);
        await session.SendAsync("\n"u8.ToArray(), limit.Token);
        Assert.Equal(1, await session.ReceiveAsync(new byte[1], limit.Token));
    }

    private async Task WithEachProfileAsync(Func<Task> outage)
    {
        foreach (var profile in Tier.IsLong ? (string[])["standard", "lan"] : ["standard"])
        {
            if (Tier.IsLong)
                await lab.Cluster.CommandAsync(Owner, "cluster", "profile", profile);

            await outage();

            await lab.UntilAsync(async () => await LeaseAsync() == "held", "the owner renews again");
            await lab.AllUpAsync();
            var now = BootClock.Now;
            await lab.UntilAsync(() => lab.Beats(Role).BeatsOn("a", now), "the role runs on its owner");
            Assert.Single(lab.Beats(Role).Runs());
        }
    }

    /// <summary>Waits for a lease state and requires it for the rest of the outage. Returns when it was first seen.</summary>
    private async Task<TimeSpan> StaysInAsync(string state, int seconds)
    {
        var end = BootClock.Now + TimeSpan.FromSeconds(Tier.IsLong ? seconds : Math.Min(seconds, 6));
        await lab.UntilSafeAsync(async () => await LeaseAsync() == state, $"the lease is in state {state}");
        var since = BootClock.Now;
        await Waiting.UntilAsync(
            async () => await LeaseAsync() != state || BootClock.Now >= end,
            ClusterFixture.Limit * 2,
            "the outage to end",
            TimeSpan.FromMilliseconds(100)
        );
        Assert.True(BootClock.Now >= end, $"The lease left the state {state}.");
        return since;
    }

    private async Task<string?> LeaseAsync() => (await Owner.LookAsync("cluster"))?.Text("lease");

    private async Task SetSecondAddressesAsync(Func<LabHost, string> address)
    {
        foreach (var host in lab.Cluster.Hosts)
            await lab.Cluster.CommandAsync(Owner, "node", "set", host.Name, $"secondAddress={address(host)}");
    }

    private async Task<Socket> ConnectAsync()
    {
        Socket socket = null!;
        lab.Lab.Client.Network.Run(() => socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        await socket.ConnectAsync(IPAddress.Parse(Address), SessionPort);
        return socket;
    }
}
