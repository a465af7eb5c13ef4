using System.Text.RegularExpressions;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Tests.Steps;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class FailbackStepsTests(StepVault vault) : IClassFixture<StepVault>
{
    private const string Replicated = "/dev/drbd/holdfast/data";

    [Fact]
    public Task After_any_crash_the_repaired_disk_has_every_write_and_the_appliance_is_clean() =>
        StepHarness.ForEachCrashAsync(vault, ArrangeAsync, harness =>
        {
            var (cluster, standIn) = (harness.Cluster, harness.Plans.StandIn);
            cluster.AssertRunsOn(FakeCluster.Device);
            Assert.Equal(new DiskDeclaration(FakeCluster.Device), cluster.Declared);
            Assert.Equal(FakeCluster.BackupJob, Assert.Single(cluster.ActiveJobs));
            Assert.Equal(FakeCluster.BackupJob, Assert.Single(cluster.StartedJobs));
            Assert.Empty(cluster.Secrets);
            Assert.DoesNotContain(cluster.Roles.All, role => role.Name.Value == standIn.Name);
            Assert.False(Directory.Exists(standIn.Directory));
            Assert.False(cluster.Repaired.IsAttached);
        });

    [Fact]
    public async Task A_mirror_that_fails_during_the_switch_leaves_the_role_running_on_the_appliance_and_is_repeated()
    {
        using var harness = new StepHarness(vault);
        var plan = await ArrangeAsync(harness);
        var served = harness.Cluster.Declared;
        harness.Cluster.Recoveries.FailsToFinishMirror = true;

        await harness.AssertFailsAsync(plan, "mirror.failed");
        Assert.Equal(served, harness.Cluster.Declared);
        harness.Cluster.AssertRunsOn(served.Device);
        harness.Cluster.Recoveries.FailsToFinishMirror = false;
        await harness.RunAsync(plan);

        harness.Cluster.AssertRunsOn(FakeCluster.Device);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_role_that_does_not_start_on_the_repaired_disk_returns_with_every_write(
        bool writes,
        bool retries
    )
    {
        using var harness = new StepHarness(vault);
        var (plan, cluster, standIn) = (await ArrangeAsync(harness), harness.Cluster, harness.Plans.StandIn);
        var served = cluster.Declared;
        cluster.Roles.BadDevice = (FakeCluster.Device, writes);
        cluster.Roles.RetriesAtOnce = retries;

        await harness.AssertFailsAsync(plan, "role.failed");

        cluster.AssertRunsOn(standIn.Url);
        Assert.Equal((served, writes), (cluster.Declared, StandInTarget.HasMoved(standIn)));
        Assert.Equal(standIn.BackupJob, Assert.Single(cluster.ActiveJobs));

        cluster.Roles.BadDevice = null;
        await harness.RunAsync(plan);
        cluster.AssertRunsOn(FakeCluster.Device);
    }

    [Fact]
    public async Task A_cancel_after_any_crash_leaves_the_role_running_with_every_write()
    {
        for (var point = 1; ; point++)
        {
            using var harness = new StepHarness(vault);
            var remaining = point;
            if (await harness.RunUntilAsync(await ArrangeAsync(harness), _ => --remaining == 0) is null)
                return;

            await harness.CancelAsync();

            harness.Cluster.AssertRunsOn(harness.Cluster.Declared.Device);
        }
    }

    [Fact]
    public async Task The_appliance_keeps_its_copy_until_the_role_has_run()
    {
        List<string> warnings = [];
        using var harness = new StepHarness(vault) { OnWarning = warnings.Add };
        var plan = await ArrangeAsync(harness);
        var parameters = new Dictionary<string, string>(plan.Parameters) { [StoragePlanner.StartParameter] = "" };

        await harness.RunAsync(plan with { Parameters = parameters });

        Assert.True(StandInFiles.HasRecovery(harness.Plans.StandIn.StateDirectory));
        Assert.Contains("the appliance keeps its copy", warnings[0], StringComparison.Ordinal);
        Assert.Equal(FakeCluster.BackupJob, Assert.Single(harness.Cluster.ActiveJobs));
    }

    [Fact]
    public async Task A_mirror_to_another_disk_is_not_taken_for_the_copy()
    {
        using var harness = new StepHarness(vault);
        var plan = await ArrangeAsync(harness);
        harness.Cluster.Recoveries.MirrorTarget = "/dev/other";

        await harness.AssertFailsAsync(plan, "overlay.busy");

        harness.Cluster.AssertRunsOn(harness.Plans.StandIn.Url);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_disk_that_was_taken_since_the_plan_is_not_written(bool hasData, bool isReserved)
    {
        using var harness = new StepHarness(vault);
        var plan = await ArrangeAsync(harness);
        var repaired = harness.Cluster.Repaired;
        repaired.Disk = repaired.Disk with { IsBlank = !hasData };
        repaired.HasForeignReservation = isReserved;

        await harness.AssertFailsAsync(plan, "recover.target-refused");

        Assert.Null(harness.Cluster.Recoveries.MirrorTarget);
    }

    [Fact]
    public async Task A_cancel_before_the_switch_ends_the_mirror_and_resumes_the_backups()
    {
        using var harness = new StepHarness(vault);
        await harness.CrashAfterAsync(await ArrangeAsync(harness), "copy:db/data");

        await harness.CancelAsync();

        harness.Cluster.AssertRunsOn(harness.Plans.StandIn.Url);
        Assert.Null(harness.Cluster.Recoveries.MirrorTarget);
        Assert.Equal(harness.Plans.StandIn.BackupJob, Assert.Single(harness.Cluster.ActiveJobs));
    }

    [Fact]
    public Task After_any_crash_a_replicated_disk_has_every_write_and_one_user() =>
        StepHarness.ForEachCrashAsync(vault, ArrangeReplicatedAsync, harness =>
        {
            harness.Cluster.AssertRunsOn(Replicated);
            Assert.Equal(["db"], harness.Cluster.Roles.UsersOf("data"));
            Assert.Empty(harness.Cluster.Secrets);
        });

    [Theory]
    [InlineData("copy:db/data")]
    [InlineData("^DELETE .*/export$")]
    [InlineData("^switch$")]
    public async Task A_cancel_returns_the_role_from_a_replicated_disk_that_it_has_not_used(string point)
    {
        using var harness = new StepHarness(vault);
        var plan = await ArrangeReplicatedAsync(harness);
        Assert.NotNull(await harness.RunUntilAsync(plan, reached => Regex.IsMatch(reached, point)));

        await harness.CancelAsync();

        harness.Cluster.AssertRunsOn(harness.Plans.StandIn.Url);
        Assert.DoesNotContain("export", harness.Cluster.Roles.UsersOf("data"));
    }

    private static async Task<RecoveryPlan> ArrangeReplicatedAsync(StepHarness harness)
    {
        await harness.RunAsync(harness.Plans.ForStorage());
        return harness.Plans.ForFailback(
            harness.Cluster.Repaired.Disk with
            {
                Path = Replicated,
            },
            new("data", "export", "b", "iscsi://192.0.2.2:8900/iqn.2026-01.test:export/0")
        );
    }

    private static async Task<RecoveryPlan> ArrangeAsync(StepHarness harness)
    {
        await harness.RunAsync(harness.Plans.ForStorage());
        return harness.Plans.ForFailback(harness.Cluster.Repaired.Disk);
    }
}
