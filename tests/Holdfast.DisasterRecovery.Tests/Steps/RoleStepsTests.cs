using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>The recovery of a role with two disks.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RoleStepsTests(StepVault vault) : IClassFixture<StepVault>
{
    private const string TwoDisks = $$"""
        roles:
          db:
            resources:
              data: { type: disk, device: "{{FakeCluster.Device}}", target: /srv/db }
              wal: { type: disk, device: /dev/sdc, target: /srv/wal }
        """;

    private static readonly string[] Whole = ["save data", "save wal", "write data", "write wal", "mount"];

    [Fact]
    public Task After_any_crash_each_disk_is_saved_once_and_written_once_before_the_role_starts() =>
        StepHarness.ForEachCrashAsync(
            vault,
            harness => Task.FromResult(Arrange(harness)),
            harness =>
            {
                Assert.Equal(Whole, harness.Cluster.Roles.DiskActions);
                Assert.Equal(
                    $"holdfast recover volume db --snapshot 11111111,22222222 --vault {vault.Location}",
                    harness.Completed!.Undo
                );
            }
        );

    [Fact]
    public async Task Giving_up_at_any_point_starts_the_role_only_with_both_disks_written_or_neither()
    {
        HashSet<(int Written, bool IsRunning)> outcomes = [];
        for (var point = 1; ; point++)
        {
            using var harness = new StepHarness(vault);
            var remaining = point;
            if (await harness.RunUntilAsync(Arrange(harness), _ => --remaining == 0) is null)
                break;

            await harness.CancelAsync();

            outcomes.Add((harness.Cluster.Roles.WriteBacks, harness.Cluster.Roles.IsRunning("db")));
        }

        Assert.Equal([(0, true), (1, false), (2, true)], outcomes.Order());
    }

    [Fact]
    public async Task A_second_run_of_the_plan_does_not_overwrite_the_recovered_role()
    {
        using var harness = new StepHarness(vault);
        var plan = Arrange(harness);
        await harness.RunAsync(plan);

        await harness.AssertFailsAsync(plan, "recover.superseded");

        Assert.Equal(Whole, harness.Cluster.Roles.DiskActions);
    }

    [Fact]
    public async Task In_record_format_2_a_role_with_mixed_times_stays_stopped_too()
    {
        using var harness = new StepHarness(vault);
        List<string> warnings = [];
        harness.OnWarning = warnings.Add;
        var plan = With(harness.Plans.ForVolume(), RolePlanner.StaysStoppedKey, "its disks are of different times");

        await harness.RunAsync(plan);
        harness.LetClusterRun();

        Assert.Equal(["write data"], harness.Cluster.Roles.DiskActions);
        Assert.Contains("holdfast role start db", Assert.Single(warnings));
    }

    private static RecoveryPlan Arrange(StepHarness harness)
    {
        harness.Cluster.Roles.Apply(TwoDisks);
        var plan = harness.Plans.ForVolume();
        var data = new WriteBackDisk(VolumePlanner.OrderOf(plan)) { WantsSafetyCopy = true };
        var wal = data with { Order = data.Order with { Disk = "wal", Device = "/dev/sdc" } };
        var json = JsonSerializer.Serialize(new RoleRecovery([data, wal], 0, false), ApiJson.Default.RoleRecovery);
        return With(plan, RolePlanner.RecoveryKey, json);
    }

    private static RecoveryPlan With(RecoveryPlan plan, string key, string value) =>
        plan with
        {
            Parameters = new Dictionary<string, string>(plan.Parameters) { [key] = value },
        };
}
