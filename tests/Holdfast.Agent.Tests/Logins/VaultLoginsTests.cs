using System.Security.Cryptography;
using Holdfast.Agent.Logins;
using Holdfast.Contracts.Nodes;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Logins;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class VaultLoginsTests
{
    [Fact]
    public void A_sealed_password_is_never_overwritten() => SimulationRun.Play(1, async simulation =>
    {
        var (cluster, key) = (await SimulatedCluster.StartAsync(simulation, ["a"]), RandomNumberGenerator.GetBytes(32));
        var (logins, reference) = (new VaultLogins(cluster.Registry, _ => Task.FromResult((key, 0L))), SealedPassword.NewReference());
        await logins.SealPasswordAsync(reference, "first", CancellationToken.None);

        await Assert.ThrowsAsync<HoldfastException>(() => logins.SealPasswordAsync(reference, "second", CancellationToken.None));
        await Assert.ThrowsAsync<HoldfastException>(() => logins.SetAsync(reference, null, CancellationToken.None));

        Assert.Equal("first", (await logins.FindAsync([reference], CancellationToken.None))[reference].Password);
    });

    [Fact]
    public void A_login_that_is_forgotten_leaves_nothing_in_the_store() => SimulationRun.Play(1, async simulation =>
    {
        const string Place = "rest:https://vault.example/office/";
        var (cluster, key) = (await SimulatedCluster.StartAsync(simulation, ["a"]), RandomNumberGenerator.GetBytes(32));
        var logins = new VaultLogins(cluster.Registry, _ => Task.FromResult((key, 0L)));
        async Task<int> SecretsAsync() => (await cluster.Registry.Store.ReadAsync(RegistryKeys.Secrets, CancellationToken.None)).Records.Count;
        var before = await SecretsAsync();

        await logins.SetAsync(Place, new VaultLogin("anna", "open sesame"), CancellationToken.None);
        Assert.Equal(new VaultLogin("anna", "open sesame"), (await logins.FindAsync([Place], CancellationToken.None))[Place]);
        Assert.Equal(before + 1, await SecretsAsync());

        await logins.SetAsync(Place, null, CancellationToken.None);
        Assert.Empty(await logins.FindAsync([Place], CancellationToken.None));
        Assert.Equal(before, await SecretsAsync());
    });
}
