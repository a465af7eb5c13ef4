using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Tests.Steps;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class SiteStepsTests(StepVault vault) : IClassFixture<StepVault>
{
    [Fact]
    public Task After_any_crash_the_nodes_are_up_and_the_role_starts_only_on_the_restored_volume() =>
        StepHarness.ForEachCrashAsync(
            vault,
            harness => Task.FromResult(Arrange(harness)),
            harness =>
            {
                var (cluster, standIn) = (harness.Cluster, harness.Plans.StandIn);
                cluster.AssertRunsOn(standIn.Url);
                Assert.Equal(["b", "c"], cluster.Nodes.Up.Order().ToList());
                Assert.Equal(new NodeSettings { Jobs = 3 }, cluster.Nodes.Settings["b"]);
                Assert.Equal(standIn.BackupJob, Assert.Single(cluster.ActiveJobs));
            }
        );

    [Theory]
    [InlineData("b")]
    [InlineData(StepPlans.Seed)]
    public async Task No_second_store_is_created_while_an_original_node_responds(string node)
    {
        using var harness = new StepHarness(vault);
        harness.Cluster.Nodes.Returned.Add(node);

        await harness.AssertFailsAsync(Arrange(harness), "recover.node-running");
        harness.LetClusterRun();

        Assert.False(harness.Cluster.Nodes.HasRunningGuest(StepPlans.Seed));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_node_is_asked_once_its_store_listens_or_after_a_limit(bool isPortFiltered)
    {
        using var harness = new StepHarness(vault);
        harness.Cluster.Nodes.IsStorePortFiltered = isPortFiltered;

        await harness.RunAsync(Arrange(harness));

        Assert.Equal(0, harness.Cluster.Nodes.RequestsWithoutStore);
        harness.Cluster.AssertRunsOn(harness.Plans.StandIn.Url);
    }

    private static RecoveryPlan Arrange(StepHarness harness)
    {
        harness.Cluster.Nodes.Seed = StepPlans.Seed;
        harness.Cluster.Roles.IsClusterStopped = true;
        harness.LetClusterRun();
        return harness.Plans.ForSite();
    }
}
