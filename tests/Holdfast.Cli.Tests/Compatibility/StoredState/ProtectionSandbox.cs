namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>The two nodes and the fleet machine of 3d1cd8b2's archive, powered on with this build.</summary>
public sealed class ProtectionSandbox : ArchiveSandbox
{
    // Tests that read the vaults as the release left them use the copies in "stored".
    protected override string Unpack =>
        """
            . "$inputs/protection.sh"
            install_declarations "$inputs"
            tar -xJf "$inputs/3d1cd8b2.tar.xz"
            mkdir stored
            cp -a vault offsite stored
            """;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        if (Postgres15FactAttribute.Problem is null)
        {
            await RunAsync(
                """
                power_on a b laptop
                eventually all_nodes_are_up
                on a holdfast cluster start
                on a holdfast role start guest --wait
                eventually on a holdfast fleet list
                """
            );
        }
    }
}
