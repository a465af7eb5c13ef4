using Holdfast.Store.Etcd;
using Holdfast.Store.Tests.Contract;

namespace Holdfast.Store.Tests.Etcd;

[Tier(Tier.Integration), Area(Area.Membership)]
public sealed class EtcdClusterStoreTests(OneMember fixture) : ClusterStoreContract, IClassFixture<OneMember>
{
    protected override Task<IClusterStore> OpenAsync() => Task.FromResult<IClusterStore>(new EtcdClusterStore(fixture.Cluster.Patient));

    protected override async Task CompactAsync(long revision)
    {
        using var etcd = new EtcdCluster(fixture.Cluster.Options);
        await etcd.CompactAsync(revision, CancellationToken.None);
    }
}
