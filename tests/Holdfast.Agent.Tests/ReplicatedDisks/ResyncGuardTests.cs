using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class ResyncGuardTests
{
    [Fact]
    public async Task A_failed_write_outlives_the_agent_and_the_device_until_it_is_recorded()
    {
        using var directory = new TempDirectory();
        var module = new DrbdModule(directory["state"], directory["run"], TimeProvider.System);
        var copy = new DiskReplica
        {
            Node = new("a"),
            Id = "0123456789abcdef",
            Device = "/dev/sdb",
            Address = "192.0.2.1",
        };
        Directory.CreateDirectory(module.Devices);
        new DrbdDevice(module, 4000).CopyWithFailedWrite = copy.Id;

        using var guard = new ResyncGuard(new(module, 4000));

        Assert.True(await guard.DetachIfWriteFailedAsync(copy, default));
        Assert.False(await guard.DetachIfWriteFailedAsync(copy with { Id = "fedcba9876543210" }, default));
        guard.ForgetFailure();
        Assert.False(await guard.DetachIfWriteFailedAsync(copy, default));
    }
}
