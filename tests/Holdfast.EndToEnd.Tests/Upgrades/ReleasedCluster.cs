using Holdfast.EndToEnd.Tests.Labs;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>Three members that run the release and can upgrade to this build, with two shared disks.</summary>
internal sealed class ReleasedCluster() : ClusterFixture(["a", "b", "c"], profile: "wan", standbyAgents: true)
{
    protected override string Product => Repository.ReleasedProduct;

    protected override string NextProduct => Repository.Product;

    protected override async Task PrepareAsync()
    {
        await Lab.AddSharedDiskAsync("ledger", 128 << 20);
        await Lab.AddSharedDiskAsync("orders", 64 << 20);
    }
}
