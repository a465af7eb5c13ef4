using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>One of a node's two networks fails while its link stays up.</summary>
[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class SecondNetworkTests(TwoNetworks lab) : IClassFixture<TwoNetworks>, IAsyncLifetime
{
    private const string Address = "10.78.0.171";

    private LabHost A => lab["a"];

    private LabHost B => lab["b"];

    private string Router => lab.Lab.Client.SecondAddress!;

    public Task InitializeAsync() => lab.ReadyAsync();

    public async Task DisposeAsync()
    {
        foreach (var host in lab.Cluster.Hosts)
            await host.ShellAsync("nft delete table inet dead || true; ip route del default || true");
    }

    [ClusterFact]
    public async Task A_dead_gateway_moves_nothing_and_a_node_that_alone_lost_it_gives_up_its_role()
    {
        foreach (var host in (LabHost[])[A, B])
            await host.ShellAsync($"ip route replace default via {Router}");
        await lab.Cluster.ApplyAsync(
            A,
            Declarations
                .Beating("web", Address, more: "preferred-owners: [a]")
                .Replace("/24", "/24, ping: gateway", StringComparison.Ordinal)
        );
        await lab.OnlineAsync("web", A);

        await DropAsync(A, Router);
        await DropAsync(B, Router);
        await lab.UntilAsync(
            async () => await CannotPingAsync(A) && await CannotPingAsync(B),
            "both report the gateway"
        );
        await Task.Delay(TimeSpan.FromSeconds(8), TimeProvider.System);
        Assert.Single(lab.Beats("web").Runs());

        await B.ShellAsync("nft delete table inet dead");

        await lab.OnlineAsync("web", B);
        await lab.UntilAsync(
            async () => (await lab.AskAsync(Address, 7100)).StartsWith("b ", StringComparison.Ordinal),
            "b serves"
        );
        Assert.Equal(2, lab.Beats("web").RequireOneAtATime().Count);
    }

    [ClusterFact]
    public async Task A_node_that_answers_only_on_its_second_address_is_not_taken_for_dead()
    {
        foreach (var host in lab.Cluster.Hosts)
            await lab.Cluster.CommandAsync(A, "node", "set", host.Name, $"secondAddress={host.SecondAddress}");
        await lab.Cluster.ApplyAsync(A, Declarations.Sleeping("idle", more: "preferred-owners: [a]"));
        await lab.OnlineAsync("idle", A);

        await A.PullCableAsync();
        await lab.OnlineAsync("idle", B, asked: B);

        await lab.UntilSafeAsync(() => A.FindRole("idle").Count == 0, "the frozen copy is killed");
        Assert.Contains(
            "reports that its lease has ended",
            await A.ShellAsync("cat /var/lib/holdfast/events.jsonl"),
            StringComparison.Ordinal
        );
        await lab.Cluster.RefusedAsync(A, 4, "recover.cut-off", "cluster", "recover", "--yes");
        await lab.Cluster.RefusedAsync(B, 4, "node.still-up", "node", "confirm-down", "a", "--yes");
        await A.PlugCableAsync();
    }

    private static Task<string> DropAsync(LabHost host, string source) =>
        host.ShellAsync(
            $"echo 'table inet dead {{ chain in {{ type filter hook input priority 0; ip saddr {source} drop; }}; }}' | nft -f -"
        );

    private async Task<bool> CannotPingAsync(LabHost host) =>
        (await lab.Cluster.NodeAsync(A, host.Name))
            .GetProperty("problems")
            .GetRawText()
            .Contains("cannot reach gateway", StringComparison.Ordinal);
}
