using Holdfast.Cluster.Settings;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Tests.Steps;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class StorageStepsTests(StepVault vault) : IClassFixture<StepVault>
{
    [Fact]
    public Task After_any_crash_the_role_runs_on_the_appliance_which_takes_over_its_backups() =>
        StepHarness.ForEachCrashAsync(
            vault,
            harness => Task.FromResult(harness.Plans.ForStorage()),
            harness =>
            {
                var (cluster, standIn) = (harness.Cluster, harness.Plans.StandIn);
                cluster.AssertRunsOn(standIn.Url);
                var (reference, secret) = Assert.Single(cluster.Secrets);
                Assert.Equal(reference, cluster.Declared.ChapSecretFile);
                Assert.Equal(StandInFiles.ReadSecret(standIn.SecretFile), secret);
                Assert.Equal(FakeCluster.Device, cluster.Declared.Replaces);
                Assert.Equal(standIn.BackupJob, Assert.Single(cluster.ActiveJobs));
                Assert.Equal("volume:db/data", Assert.Single(cluster.Forks[^1].Items));
                Assert.Equal(vault.Image.Time, cluster.Forks[^1].Point);
            }
        );

    [Fact]
    public async Task A_recovery_that_is_resumed_after_its_role_has_run_records_no_fork()
    {
        List<string> warnings = [];
        using var harness = new StepHarness(vault) { OnWarning = warnings.Add };
        await harness.CrashAfterAsync(harness.Plans.ForStorage(), "switch");
        harness.Cluster.Roles.Start("db");
        harness.LetClusterRun();

        await harness.RunAsync(harness.Plans.ForStorage());

        Assert.Empty(harness.Cluster.Forks);
        Assert.Contains("No fork is recorded", Assert.Single(warnings));
    }

    [Fact]
    public async Task A_role_that_was_started_before_the_switch_is_stopped_again()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(harness.Plans.ForStorage(), "serve:db/data");
        harness.Cluster.Roles.Start("db");

        await harness.RunAsync(harness.Plans.ForStorage());

        Assert.Equal(FakeCluster.Device, harness.Cluster.Declared.Replaces);
        Assert.Single(harness.Cluster.Forks);
    }

    [Fact]
    public async Task A_recovery_warns_of_the_fork_that_the_cluster_forgets()
    {
        List<string> warnings = [];
        using var harness = new StepHarness(vault) { OnWarning = warnings.Add };
        harness.Cluster.Forks.AddRange(Enumerable.Repeat(new RecoveryFork(["host:a"], default), RecoveryFork.MostKept));

        await harness.RunAsync(harness.Plans.ForStorage());

        Assert.Contains("drops the one of", Assert.Single(warnings));
    }

    [Fact]
    public async Task A_cancel_before_the_switch_keeps_the_declaration_and_resumes_the_backups()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(harness.Plans.ForStorage(), "serve:db/data");
        Assert.Empty(harness.Cluster.ActiveJobs);

        await harness.CancelAsync();

        Assert.Equal(new DiskDeclaration(FakeCluster.Device), harness.Cluster.Declared);
        Assert.Equal(FakeCluster.BackupJob, Assert.Single(harness.Cluster.ActiveJobs));
        Assert.False(harness.Cluster.Roles.IsRunning(harness.Plans.StandIn.Name));
    }

    [Fact]
    public async Task A_cancel_after_the_switch_keeps_serving_the_volume()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(harness.Plans.ForStorage(), "start");

        await harness.CancelAsync();

        harness.Cluster.AssertRunsOn(harness.Plans.StandIn.Url);
        Assert.True(harness.Cluster.Roles.IsRunning(harness.Plans.StandIn.Name));
    }
}
