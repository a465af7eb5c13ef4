using Holdfast.Kernel.Tests.Machine;
using Holdfast.Linux.Processes;
using Xunit.Abstractions;

namespace Holdfast.Kernel.Tests.ReplicatedDisks;

/// <summary>The stages in the scripts beside this file look for every acknowledged write after each fault.</summary>
[Slow]
[Collection(OwnMachineGroup.Name)]
[Tier(Tier.Machine), Area(Area.ReplicatedDisks)]
public sealed class ReplicatedDiskTests(ITestOutputHelper log)
{
    [RootFact]
    public async Task Two_nodes_on_the_real_module_lose_no_record_through_faults_and_routine_work() =>
        Assert.Equal(0, await RunAsync());

    [RootFact]
    [Area(Area.ReplicatedResyncs)]
    public async Task A_copy_that_returns_changed_is_resynchronized_and_never_overwrites_the_good_one() =>
        Assert.Equal(0, await RunAsync("return_changed", "revert_standby", "replace_in_place", "create_terabytes"));

    [RootFact]
    [Area(Area.ReplicatedResyncs)]
    public async Task A_resync_that_fails_or_is_paused_leaves_the_role_running() =>
        Assert.Equal(
            0,
            await RunAsync(
                "meet_bad_sector",
                "fail_write_without_agent",
                "create_disk",
                "start_writer",
                "drop_large_packets",
                "pause_resync"
            )
        );

    [RootFact]
    [Area(Area.ReplicatedRecoveries)]
    public async Task A_disk_on_logical_volumes_is_backed_up_stood_in_for_failed_back_and_rebuilt() =>
        Assert.Equal(
            0,
            await RunAsync("create_on_lvm", "back_up_snapshots", "create_appliance", "stand_in", "fail_back", "rebuild")
        );

    private async Task<int> RunAsync(params string[] stages)
    {
        var program = Path.GetFullPath(Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") ?? "dist/holdfast");
        var script = Path.Join(Path.GetDirectoryName(program), "../tests/Holdfast.Kernel.Tests/ReplicatedDisks/run");
        var result = await ProcessRunner.RunAsync(new(script, stages), default);
        log.WriteLine(result.Errors);
        return result.ExitCode;
    }
}
