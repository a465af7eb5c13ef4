using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RunbookVaultTests
{
    private const string Url = "rest:https://10.0.0.50:8000/main/";

    [Fact]
    public void A_node_and_the_appliance_print_the_same_commands()
    {
        var appliance = new Appliance("s", "10.0.0.50", 8000, "/srv/a");

        var vault = RunbookVault.Of(StoragePlannerTests.Cluster, "/srv/a/vaults/main", null, appliance);

        Assert.Equal(vault, RunbookVault.Of(StoragePlannerTests.Cluster, Url, "appliance", null));
        Assert.Equal("--vault appliance --cluster c1", vault.OnNode);
        Assert.Equal("--vault main --cluster c1", vault.OnAppliance);
        Assert.Equal($"--vault {Url} --cluster c1 --cacert server.crt", vault.OnMedia);
    }

    [Fact]
    public void Another_vault_is_first_copied_to_an_appliance()
    {
        var vault = RunbookVault.Of(StoragePlannerTests.Cluster, "/mnt/a b", "nas", null);

        Assert.Equal("--vault nas --cluster c1", vault.OnNode);
        Assert.Equal("--vault office --cluster c1", vault.OnAppliance);
        Assert.EndsWith("init office --address ADDRESS --from '/mnt/a b'`", vault.ApplianceSetup);
    }
}
