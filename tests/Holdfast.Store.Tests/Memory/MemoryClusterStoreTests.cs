using Holdfast.Store.Tests.Contract;

namespace Holdfast.Store.Tests.Memory;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class MemoryClusterStoreTests : ClusterStoreContract
{
    protected override Task<IClusterStore> OpenAsync() => Task.FromResult<IClusterStore>(new MemoryClusterStore());

    protected override Task CompactAsync(long revision)
    {
        ((MemoryClusterStore)Store).Compact(revision);
        return Task.CompletedTask;
    }
}
