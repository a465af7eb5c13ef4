using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Common mistakes in the setup of a host are tolerated or explained.</summary>
[Collection(SharedByServices.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class HostMistakeTests(ThreeNodesWithStandbys lab) : IAsyncLifetime
{
    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task Node_names_are_accepted_in_upper_case()
    {
        await ApplyAsync("preferred-owners: [B]", "{ type: process, command: [/usr/bin/sleep, infinity] }");
        await lab.OnlineAsync("app", lab["b"]);

        await Cluster.CommandAsync(lab["a"], "role", "move", "app", "--to", "C", "--wait");

        Assert.Equal("c", (await Cluster.QueryAsync(lab["a"], "node", "show", "C")).Text("node"));
        await UntilEventAsync("is online on c", "--node", "C");
    }

    [ClusterFact]
    public async Task A_daemon_that_forks_fails_with_a_hint()
    {
        await ApplyAsync("possible-owners: [a]", "{ type: process, command: [/usr/bin/setsid, -f, sleep, '600'] }");

        await UntilEventAsync("run a forking daemon with its foreground option");
    }

    [ClusterFact]
    public async Task A_fence_secret_is_read_from_standard_input_and_reaches_only_the_agent()
    {
        const string Power = "power=fence_dummy status_file=/run/plug token=-";

        var shown = await lab["a"]
            .ShellAsync(
                $"echo sesame | holdfast node set b '{Power}' && holdfast node show b --json && holdfast audit"
            );

        Assert.Contains("token=sealed-", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", shown, StringComparison.Ordinal);
        await UntilEventAsync("reports b as off"); // The agent ran, so the options could be decrypted.
        await Cluster.CommandAsync(lab["a"], "node", "set", "b", "power=none");
    }

    [ClusterFact]
    public async Task A_node_without_its_address_says_so_and_resumes_when_it_is_back()
    {
        var host = lab["c"];
        await host.StopProductAsync();
        await host.ShellAsync($"ip address del {host.Address}/24 dev eth0; ip address add 10.77.0.99/24 dev eth0");

        try
        {
            host.StartProduct();

            // An error while the node has no lease, and a warning once it reaches the store from the other address.
            await lab.UntilAsync(
                async () =>
                    (await Cluster.TryCommandAsync(host, "cluster", "status", "--json")).Output.Contains(
                        $"{host.Address}, which this machine no longer has",
                        StringComparison.Ordinal
                    ),
                "the node reports its missing address"
            );
        }
        finally
        {
            await host.ShellAsync($"ip address del 10.77.0.99/24 dev eth0; ip address add {host.Address}/24 dev eth0");
        }

        await lab.AllUpAsync();
        await UntilEventAsync($"has its address {host.Address} again", "--node", "c");
    }

    private Task ApplyAsync(string owners, string resource) =>
        Cluster.ApplyAsync(lab["a"], $"roles: {{ app: {{ {owners}, resources: {{ main: {resource} }} }} }}");

    private Task UntilEventAsync(string text, params string[] options) =>
        lab.UntilAsync(
            async () =>
                (await Cluster.CommandAsync(lab["a"], ["events", "--json", .. options])).Contains(
                    text,
                    StringComparison.Ordinal
                ),
            $"an event says '{text}'"
        );
}
