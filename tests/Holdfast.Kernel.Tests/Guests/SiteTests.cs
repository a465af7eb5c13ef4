using Holdfast.Linux.Processes;
using Xunit.Abstractions;

namespace Holdfast.Kernel.Tests.Guests;

/// <summary>The stages in <c>Holdfast.Lab/Sites</c> compare the rows and file checksums.</summary>
[Slow]
[Tier(Tier.Machine), Area(Area.DisasterSite)]
public sealed class SiteTests(ITestOutputHelper log)
{
    private static readonly string[] NodeStages = ["replace_node", "lose_node", "fail_back_node"];
    private static readonly string[] StorageStages = ["lose_storage", "fail_back_storage", "renew_storage 3"];

    [RootFact]
    public async Task Containers_survive_a_drill_a_lost_node_its_failback_and_the_loss_of_their_site() =>
        Assert.Contains(
            "owners=1\n",
            await RunAsync(["--containers", "run_drill", .. NodeStages, "lose_site"]),
            StringComparison.Ordinal
        );

    [RootFact]
    public async Task Three_voters_and_another_member_return_together_and_can_be_drilled_again() =>
        Assert.Contains(
            "owners=1\n",
            await RunAsync(["--containers", "lose_site", "run_drill backed-up"], "a b c d"),
            StringComparison.Ordinal
        );

    [RootFact]
    public async Task With_a_recovery_key_the_vault_has_no_key_and_a_drill_a_node_and_the_site_recover() =>
        Assert.Contains(
            "owners=1\n",
            await RunAsync(
                ["--containers", "search_vault", "replace_recovery_key", "run_drill", "replace_node", "lose_site"],
                isSealed: true
            ),
            StringComparison.Ordinal
        );

    [RootFact]
    public async Task The_recovery_of_a_node_is_not_complete_while_the_cluster_is_stopped() =>
        Assert.Equal("", await RunAsync(["--containers", "lose_node_of_stopped_cluster"]));

    [RootFact]
    public async Task A_node_whose_new_disk_is_lost_after_the_switch_returns_to_the_appliance() =>
        Assert.Equal("", await RunAsync(["--containers", "lose_node", "lose_failback_target"]));

    [RootFact]
    public async Task A_recovered_node_boots_as_a_guest_and_mounts_its_volume_from_the_appliance() =>
        Assert.Equal("", await RunAsync(["--containers", "recover_as_guest"]));

    [RootFact]
    [Area(Area.DisasterGuests)]
    public async Task Emulated_guests_keep_their_rows_through_lost_storage_its_failback_and_a_lost_site() =>
        Assert.Contains(
            "owners=1\nrowsLost=0\n",
            await RunAsync([.. StorageStages, "lose_site"]),
            StringComparison.Ordinal
        );

    [RootFact]
    [Area(Area.DisasterNodes)]
    public async Task Emulated_guests_keep_their_rows_through_a_replaced_node_a_lost_node_and_its_failback() =>
        Assert.Equal("", await RunAsync(NodeStages, variables: ["SLOWDOWN=4"]));

    // One node, because a drill doubles the number of guests.
    [RootFact]
    [Area(Area.DisasterDrill)]
    public async Task A_drill_starts_the_database_beside_production() =>
        Assert.Equal("", await RunAsync(["run_drill"], "a"));

    [RootFact]
    [Area(Area.TwoServers)]
    public async Task A_file_server_on_a_replicated_disk_keeps_its_files_through_faults_and_a_restored_cluster() =>
        Assert.Equal(
            "",
            await RunAsync(
                ["move_share", "reboot_owner", "cut_owner_power", "lose_witness", "restore_cluster"],
                variables: ["STAGES=two-servers"]
            )
        );

    private async Task<string> RunAsync(
        string[] arguments,
        string nodes = "a b",
        bool isSealed = false,
        string[]? variables = null
    )
    {
        var program = Path.GetFullPath(Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") ?? "dist/holdfast");
        var script = Path.Join(Path.GetDirectoryName(program), "../tests/Holdfast.Lab/Sites/run");
        var result = await ProcessRunner.RunAsync(
            new("env", [$"NODES={nodes}", $"SEALED={(isSealed ? "1" : "")}", .. variables ?? [], script, .. arguments]),
            default
        );
        log.WriteLine(result.Errors);
        Assert.Equal(0, result.ExitCode);
        return result.Output;
    }
}
