using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Upgrades;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Membership;

[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class FiveVoterTests(FiveVoterTests.FiveNodes lab) : IClassFixture<FiveVoterTests.FiveNodes>
{
    private const string Names = "abcde";

    [ClusterFact]
    public async Task Five_nodes_serve_every_role_again_after_losing_any_two()
    {
        await lab.VotersAsync(lab["a"], Names);
        Assert.Contains("survives 2 failures", await lab.Cluster.CommandAsync(lab["a"], "cluster", "status"));
        var ledger = new LedgerWorkload(lab);
        await ledger.StartAsync();
        await lab.Cluster.ApplyAsync(
            lab["a"],
            Declarations.Beating("beat", "10.77.0.101", more: "preferred-owners: [b]")
        );
        await lab.OnlineAsync("beat");

        foreach (var pair in Names.SelectMany((one, index) => Names[(index + 1)..].Select(other => $"{one}{other}")))
        {
            var (lost, asked) = (pair.Select(name => lab[$"{name}"]).ToList(), lab[$"{Names.Except(pair).First()}"]);
            await lab.RenewedAsync(await lab.OnlineAsync("ledger"));

            await Task.WhenAll(lost.Select(host => host.PowerOffAsync()));

            await lab.SaysAsync(asked, $"{pair[0]}, {pair[1]} are down");
            foreach (var role in (string[])["ledger", "beat"])
                await lab.UntilAsync(
                    async () => await lab.Cluster.OwnerAsync(role, asked) is { IsOn: true },
                    $"{role} is served without {pair}"
                );
            await ledger.ProgressAsync();

            await Task.WhenAll(lost.Select(host => host.PowerOnAsync()));
            await lab.VotersAsync(asked, Names);
            foreach (var host in lost)
                await lab.Cluster.CommandAsync(asked, "node", "resume", host.Name); // Against a quarantine.
        }

        lab.Beats("beat").RequireOneAtATime();
        await ledger.VerifyAsync();
    }

    public sealed class FiveNodes() : ClusterFixture(["a", "b", "c", "d", "e"], profile: "wan")
    {
        protected override async Task PrepareAsync() => await Lab.AddSharedDiskAsync("ledger", 128 << 20);
    }
}
