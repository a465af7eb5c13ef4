namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>The two nodes of 448f6733's archive, powered on with this build.</summary>
public sealed class RetentionSandbox : RetentionArchive
{
    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        if (Postgres15FactAttribute.Problem is null)
            await RunAsync("start_cluster");
    }
}
