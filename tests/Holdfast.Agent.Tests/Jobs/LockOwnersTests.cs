using Holdfast.Agent.Jobs;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster.Leases;

namespace Holdfast.Agent.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class LockOwnersTests
{
    [Theory]
    [InlineData("own/b/2", LeaseState.Live, false)]
    [InlineData("own/b/2", LeaseState.Ended, true)]
    [InlineData("own/b/1", LeaseState.Live, true)]
    [InlineData("own/c/1", LeaseState.Ended, false)]
    [InlineData("other/b/2", LeaseState.Ended, false)]
    public async Task A_commands_lock_ends_only_after_its_lease_and_its_last_grant(
        string party,
        LeaseState state,
        bool hasEnded
    )
    {
        await using var world = new JobWorld();
        await world.SetLeaseAsync(
            new()
            {
                Node = new("b"),
                Incarnation = 2,
                Nonce = "n",
                Duration = TimeSpan.FromSeconds(1),
                Margin = TimeSpan.FromSeconds(1),
                State = state,
                BootId = "boot",
            }
        );
        var time = new SkippingTime();

        var ended = await LockOwners.FindEndedAsync(party, "own", world.Jobs, time, default);

        Assert.Equal((hasEnded, hasEnded), (ended is not null, time.Elapsed > LeaseName.LongestGrant));
    }
}
