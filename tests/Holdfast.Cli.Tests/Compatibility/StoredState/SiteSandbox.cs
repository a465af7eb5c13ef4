namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>The archive's two nodes and its appliance, powered on with this build.</summary>
public sealed class SiteSandbox : ArchiveSandbox
{
    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        if (Postgres15FactAttribute.Problem is null)
            await RunAsync("power_on a b appliance; eventually all_nodes_are_up; on a holdfast cluster start");
    }
}
