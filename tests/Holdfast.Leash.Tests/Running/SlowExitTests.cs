using Holdfast.Leash.Guarding;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

/// <summary>These leashes never get the reset flag. The log line "stuck" marks where they would reset.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class SlowExitTests
{
    [RootFact]
    public async Task A_killed_process_that_is_slow_to_exit_and_holds_its_disk_open_causes_no_reset()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync("--kill-time", "2000")).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await using var hanging = await HangingDisk.CreateAsync(leash);
        await disk.MountAsync();
        await hanging.HangAsync();
        var script = $"cd '{disk.Target}'; echo a >a; sync a; echo b >b; exec mkdir '{hanging.Folder}/x'";
        var pid = await leash.StartShellAsync("orders/web", script);
        await RunningLeash.EventuallyAsync(() => Stat(pid) is [_, "(mkdir)", "D", ..]);

        await leash.Client.ExpireAsync(leash.Incarnation, "a test", default);
        await leash.SaysAsync("slow-exit: ");
        var written = SectorsWritten(disk);
        await leash.ToolAsync("sync", disk.Device);

        Assert.Equal(written, SectorsWritten(disk));
        Assert.False((await leash.Client.GetStateAsync(default)).Clean);
        await hanging.AnswerAsync();
        await leash.NextAsync<LeashEvent.Clean>();
        Assert.DoesNotContain("stuck: ", leash.ReadLog(), StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_running_namespace_does_not_count_as_killed()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var pid = await leash.StartShellAsync("orders/web", "exec sleep 1000");
        var init = int.Parse(Stat(pid)[3], System.Globalization.CultureInfo.InvariantCulture);

        Assert.False(PidNamespace.IsKilled(init, -1));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void A_reset_is_reported_only_if_the_machine_rebooted(bool rebooted, bool withdrawn, bool reported)
    {
        var state = Directory.CreateTempSubdirectory("holdfast-reset-");
        try
        {
            var report = new ResetReport(rebooted ? "earlier" : BootClock.BootId, DateTimeOffset.UnixEpoch, "cause");
            report.WritePending(state.FullName);
            if (withdrawn)
                ResetReport.Withdraw(state.FullName);

            Assert.Equal(reported ? report : null, ResetReport.Confirm(state.FullName));
            Assert.Null(ResetReport.Confirm(state.FullName));
            Assert.Equal(reported ? report : null, ResetReport.Last(state.FullName));
        }
        finally
        {
            state.Delete(recursive: true);
        }
    }

    private static string[] Stat(int pid) => File.ReadAllText($"/proc/{pid}/stat").Split(' ');

    private static string SectorsWritten(LoopDisk disk) =>
        File.ReadAllText($"/sys/block/{Path.GetFileName(disk.Device)}/stat")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[6];
}
