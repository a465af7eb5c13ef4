using Holdfast.Cluster.Nodes;

namespace Holdfast.DisasterRecovery.Tests.Steps;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class GuestStepsTests(StepVault vault) : IClassFixture<StepVault>
{
    [Fact]
    public Task After_any_crash_the_guests_replace_the_originals_without_their_fence_devices() =>
        StepHarness.ForEachCrashAsync(
            vault,
            harness => Task.FromResult(harness.Plans.ForNodes()),
            harness =>
            {
                var nodes = harness.Cluster.Nodes;
                Assert.Equal(["b", "c"], nodes.Up.Order().ToList());
                Assert.Equal(["b", "c"], nodes.ConfirmedDown.Order().ToList());
                Assert.Equal(new NodeSettings { Jobs = 3 }, nodes.Settings["b"]);
            }
        );

    [Fact]
    public async Task An_unreachable_node_that_the_cluster_reports_as_up_is_not_evicted()
    {
        using var harness = new StepHarness(vault);
        harness.Cluster.Nodes.Up.Add("b");

        await harness.AssertFailsAsync(harness.Plans.ForNodes(), "recover.node-running");

        Assert.Empty(harness.Cluster.Nodes.Evicted);
    }

    [Fact]
    public async Task A_guest_does_not_start_beside_an_original_that_returned_during_its_restore()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(harness.Plans.ForNodes(), "build:b");
        harness.Cluster.Nodes.Returned.Add("b");

        await harness.AssertFailsAsync(harness.Plans.ForNodes(), "recover.node-running");
        harness.LetClusterRun();

        Assert.False(harness.Cluster.Nodes.HasRunningGuest("b"));
    }

    [Fact]
    public async Task A_cancel_keeps_a_guest_that_has_started()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(harness.Plans.ForNodes(), "boot:b");

        await harness.CancelAsync();

        Assert.True(harness.Cluster.Nodes.HasRunningGuest("b"));
    }
}
