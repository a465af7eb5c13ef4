namespace Holdfast.DisasterRecovery.Tests.Steps;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class VolumeStepsTests(StepVault vault) : IClassFixture<StepVault>
{
    [Fact]
    public Task After_any_crash_the_snapshot_is_written_once_and_newer_data_is_kept() =>
        StepHarness.ForEachCrashAsync(
            vault,
            harness => Task.FromResult(harness.Plans.ForVolume()),
            harness =>
            {
                harness.Cluster.AssertRunsOn(FakeCluster.Device);
                Assert.Equal(1, harness.Cluster.Roles.WriteBacks);
                Assert.Null(harness.Cluster.Roles.Find("db").WriteBack);
            }
        );

    [Fact]
    public async Task A_role_that_was_released_elsewhere_is_not_overwritten_again()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(harness.Plans.ForVolume(), "write");
        harness.Cluster.Roles.Release("db");
        harness.LetClusterRun();

        await harness.AssertFailsAsync(harness.Plans.ForVolume(), "recover.superseded");

        harness.Cluster.AssertRunsOn(FakeCluster.Device);
    }

    [Fact]
    public async Task A_half_written_disk_stays_held_after_a_cancel_until_another_recovery_completes_it()
    {
        using var harness = new StepHarness(vault);
        harness.Cluster.Roles.WriteBackError = "The disk failed.";
        await harness.AssertFailsAsync(harness.Plans.ForVolume(), "recover.write-back-failed");

        await harness.CancelAsync();
        Assert.NotNull(harness.Cluster.Roles.Find("db").WriteBack);
        harness.Cluster.Roles.WriteBackError = null;
        await harness.RunAsync(harness.Plans.ForVolume());

        harness.Cluster.AssertRunsOn(FakeCluster.Device);
    }

    [Fact]
    public async Task A_role_that_was_offline_stays_offline()
    {
        using var harness = new StepHarness(vault);
        harness.Cluster.Roles.Stop("db");

        await harness.RunAsync(harness.Plans.ForVolume());
        harness.LetClusterRun();

        Assert.False(harness.Cluster.Roles.IsRunning("db"));
        harness.Cluster.Disks.AssertCurrent(FakeCluster.Device);
    }
}
