using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Disks;

/// <summary>A service with its data on a shared disk, whose lost owner is switched off from outside before another node takes the disk.</summary>
[Tier(Tier.Lab), Area(Area.Resources)]
public sealed class PowerFencingTests(ThreeNodesWithDisk lab) : IClassFixture<ThreeNodesWithDisk>, IAsyncLifetime
{
    private const string Target = "/srv/orders";
    private const string Password = "open sesame"; // What fence_lab wants to hear.
    private PowerStrip _strip = null!;

    private LabCluster Cluster => lab.Cluster;

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        _strip = await lab.PlugInAsync();
        foreach (var host in Cluster.Hosts) await lab["a"].ShellAsync($"echo '{Password}' | holdfast node set {host.Name} 'power=fence_lab plug={host.Name}' powerPassword=-");
    }

    public async Task DisposeAsync() => await _strip.DisposeAsync();

    [ClusterFact]
    public async Task After_a_power_cut_the_disk_goes_on_without_anybodys_word()
    {
        var owner = await StartAsync();

        await owner.PowerOffAsync();

        var taker = await TakenOverAsync(owner);
        Assert.Equal("kept", (await taker.ShellAsync($"cat {Target}/kept")).Trim());
        Assert.False(owner.IsOn); // It had no power when it was looked at, and is left so.
        Assert.Contains("node.switched-off", await EverywhereAsync("holdfast events --json"), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, await EverywhereAsync("holdfast events --json; holdfast audit --json; holdfast node show a --json"), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, _strip.Commands, StringComparison.Ordinal);
    }

    /// <summary>Nothing on the machine can end its roles then: only its power can.</summary>
    [ClusterFact]
    public async Task A_machine_whose_leash_and_agents_hang_is_switched_off_before_its_disk_is_taken_and_then_on_again()
    {
        var owner = await StartAsync();
        foreach (var process in owner.Find(ProductProcess.Leash).Concat(owner.Find(ProductProcess.Agent))) owner.Send(process, Signal.Stop);
        Assert.Contains(Target, await owner.ShellAsync($"findmnt -n -o TARGET {Target}"), StringComparison.Ordinal);

        var taker = await TakenOverAsync(owner);

        Assert.Contains($"{owner.Name}.off", _strip.Asked);
        Assert.Equal("kept", (await taker.ShellAsync($"cat {Target}/kept")).Trim());
        await lab.UntilAsync(() => owner.IsOn && _strip.Asked.Contains($"{owner.Name}.on"), "it is switched on again");
        await lab.AllUpAsync();
        Assert.All(_strip.Asked, asked => Assert.True(asked.StartsWith($"{owner.Name}.", StringComparison.Ordinal) || asked.EndsWith(".status", StringComparison.Ordinal), asked));
    }

    private async Task<LabHost> StartAsync()
    {
        await Cluster.ApplyAsync(lab["a"], $$"""
            roles:
              orders:
                preferred-owners: [b, c, a]
                resources:
                  disk: { type: disk, device: /dev/shared/orders, target: {{Target}}, fence: power }
            """);
        var owner = await lab.OnlineAsync("orders");
        await owner.ShellAsync($"echo kept >{Target}/kept; sync {Target}/kept");
        return owner;
    }

    private async Task<LabHost> TakenOverAsync(LabHost from)
    {
        var asked = Cluster.Hosts.First(host => host != from);
        await lab.UntilAsync(async () => (await asked.LookAsync("roles"))?[0] is { } role && role.Text("state") == "online" && role.Text("owner") != from.Name, "another node takes the role");
        return await lab.OnlineAsync("orders", asked: asked);
    }

    private async Task<string> EverywhereAsync(string command) =>
        string.Concat(await Task.WhenAll(Cluster.Hosts.Where(host => host.IsOn).Select(host => host.ShellAsync(command))));
}
