namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management)]
public sealed class DevManifestTests(DevService dev) : IClassFixture<DevService>
{
    [RootFact]
    [Slow]
    public async Task A_job_reaches_the_agent_of_a_development_node_that_runs_as_root()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "office");
        using var job = new StringContent(
            "{ kind: Job, name: manifest, run: manifest, schedule: on-demand, user: root, "
                + $"vault: {vault.Location}, password-file: {vault.Folder}/key }}"
        );
        await dev.Admin.PostAsync("apply", job);

        await dev.RunAsync(0, ["job", "run", "manifest", "--wait", "--timeout", "1m"]);

        Assert.Contains("manifest", await vault.RunAsync("snapshots", "--json"));
    }
}
