using System.Runtime.InteropServices;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Runs the scenarios of <c>./demo</c>. Each checks its own steps and exits with 1 if one fails.</summary>
[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class DemoScenarioTests
{
    [ClusterFact]
    [Area(Area.Instant)]
    public Task An_instant_restore_keeps_every_commit_through_a_power_cut_and_drops_fuse_at_a_move() =>
        AssertLosesNothingAsync("instant-restore");

    [ClusterFact]
    [Area(Area.Disaster)]
    public Task A_database_whose_disk_was_overwritten_is_recovered_with_the_same_rows_and_files() =>
        AssertLosesNothingAsync("volume-recovery");

    [ClusterFact]
    [Slow]
    [Area(Area.Disaster)]
    public Task A_destroyed_cluster_is_rebuilt_on_other_hosts_from_its_vault() => AssertLosesNothingAsync("rebuild");

    [ClusterFact]
    [Slow]
    [Area(Area.Disaster)]
    public Task Every_successful_backup_of_a_database_and_a_guest_recovers_despite_a_move_and_a_power_cut() =>
        AssertLosesNothingAsync("restore-points");

    [ClusterFact]
    [Slow]
    [Area(Area.Sync)]
    public Task A_sync_resumes_mid_file_after_its_file_server_loses_power() => AssertLosesNothingAsync("sync-failover");

    [ClusterFact]
    [Slow]
    [Area(Area.Fleet)]
    public Task Fleet_machines_back_up_through_a_power_cut_and_cannot_delete_or_read_each_other() =>
        AssertLosesNothingAsync("fleet");

    [ClusterFact]
    [Slow]
    [Area(Area.Volumes)]
    public Task A_shared_volume_keeps_every_synced_write_through_a_move_and_a_power_cut() =>
        AssertLosesNothingAsync("shared-volume");

    [ClusterFact]
    [Area(Area.Postgres)]
    public Task A_replicated_database_keeps_every_commit_through_a_power_cut_a_rejoin_and_a_switchover() =>
        AssertLosesNothingAsync("replicated-database");

    [ClusterFact]
    [Slow]
    [Area(Area.PostgresFaults)]
    public Task A_replicated_database_keeps_every_commit_and_one_primary_through_15_minutes_of_random_faults() =>
        AssertLosesNothingAsync("database-faults", profile: "standard", "--minutes", "15");

    // A node that has a shared volume attached cannot suspend, so a stall restarts its roles (ADR 86).
    [ClusterFact]
    [Slow]
    public async Task All_features_together_pass_three_minutes_of_faults_except_for_restarts_after_a_stall()
    {
        var (demo, result) = await RunAsync("mixed", "standard", "--minutes", "3", "--seed", "1");

        var failures = result.TryGetProperty("failures", out var listed) ? listed.GetArrayLength() : 0;
        Assert.True(failures == result.GetProperty("stallRestarts").GetInt32(), demo.Errors);
    }

    private static async Task AssertLosesNothingAsync(string scenario, string profile = "wan", params string[] options)
    {
        var (demo, _) = await RunAsync(scenario, profile, options);

        Assert.True(demo.ExitCode == 0, demo.Output + demo.Errors);
    }

    private static async Task<(ProcessResult Demo, JsonElement Result)> RunAsync(
        string scenario,
        string profile,
        params string[] options
    )
    {
        var dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
        var output = AppContext.BaseDirectory.Replace("Holdfast.EndToEnd.Tests", "Holdfast.Demo");
        string[] arguments = [Path.Join(output, "holdfast-demo.dll"), "--root", Repository.Root, "--json"];
        // The demo's own profile has leases of under a second, which a busy machine cannot keep.
        var demo = await TestProcess.RunAsync(
            new(dotnet, [.. arguments, "--profile", profile, "--scenario", scenario, .. options]),
            limit: TimeSpan.FromMinutes(40)
        );

        Assert.True(demo.Output.Length > 0, demo.Errors);
        var result = JsonSerializer.Deserialize<JsonElement>(demo.Output.TrimEnd().Split('\n')[^1]);
        Assert.Equal(scenario, result.GetProperty("scenario").GetString());
        Assert.True(result.GetProperty("recoveryMs").GetDouble() > 0);
        Assert.Equal(0, result.GetProperty("acknowledgedLost").GetInt32());
        Assert.Equal(0, result.GetProperty("doubleActive").GetInt32());
        return (demo, result);
    }
}
