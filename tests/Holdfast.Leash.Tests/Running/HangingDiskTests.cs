using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

/// <summary>What does not answer holds up neither the lease nor the end of anything else.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class HangingDiskTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [RootFact]
    public async Task A_mounted_disk_that_does_not_answer_holds_up_the_end_of_nothing_else()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var hanging = await HangingDisk.CreateAsync(leash);
        await using var disk = await LoopDisk.CreateAsync(leash, hanging.Folder);
        await disk.MountAsync();
        await leash.Client.AddAddressAsync(new("files/address", leash.Warrant("files"), "test0", "10.9.8.1/24", ""), default);
        var server = await leash.StartShellAsync("files/server", "exec sleep 1000");
        await hanging.HangAsync();

        try
        {
            await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(20)), default).WaitAsync(Patience);
            await RunningLeash.EnforcedAsync(() => !RunningLeash.IsAlive(server));
            await RunningLeash.EnforcedAsync(() => !leash.ToolAsync("ip", "-o", "address", "show").Result.Contains("10.9.8.1", StringComparison.Ordinal));
            await leash.SaysAsync("stuck: not clean");
            Assert.False((await leash.Client.GetStateAsync(default).WaitAsync(Patience)).Clean);
        }
        finally
        {
            await hanging.AnswerAsync();
        }

        await leash.NextAsync<LeashEvent.Clean>();
        Assert.False(await disk.IsMountedAsync());
    }

    [RootFact]
    public async Task After_a_killed_leash_a_disk_that_does_not_answer_holds_up_the_sweep_of_no_other()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var hanging = await HangingDisk.CreateAsync(leash);
        await using var dead = await LoopDisk.CreateAsync(leash, hanging.Folder);
        await using var sound = await LoopDisk.CreateAsync(leash, name: "sound");
        await dead.MountAsync();
        await sound.MountAsync("orders/more");
        await leash.KillAsync();
        await hanging.HangAsync();

        var sweep = leash.SweepAsync();
        try
        {
            await RunningLeash.EnforcedAsync(() => !leash.ToolAsync("cat", "/proc/mounts").Result.Contains(sound.Target, StringComparison.Ordinal));
            Assert.False(sweep.IsCompleted);
        }
        finally
        {
            await hanging.AnswerAsync();
            await sweep;
        }

        Assert.False(await dead.IsMountedAsync());
    }

    [RootFact]
    public async Task A_log_on_a_disk_that_does_not_answer_delays_no_renewal_and_no_other_start_and_is_not_waited_for_at_the_deadline()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var hanging = await HangingDisk.CreateAsync(leash);
        await hanging.HangAsync();

        try
        {
            var start = leash.StartShellAsync("orders/web", "exec sleep 1000", log: hanging.Folder + "/log");
            await leash.Client.ArmAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMinutes(5)), default).WaitAsync(Patience);
            var server = await leash.StartShellAsync("files/server", "exec sleep 1000").WaitAsync(Patience);
            await leash.Client.ExpireAsync(leash.Incarnation, "a test", default);
            await leash.NextAsync<LeashEvent.Clean>();
            Assert.False(RunningLeash.IsAlive(server));

            await leash.ArmedAsync();
            await leash.StartShellAsync("orders/web", "exec sleep 1000").WaitAsync(Patience);
            await hanging.AnswerAsync();
            await ProcessUnitTests.Refused("leash.incarnation", () => start);
            Assert.Equal("orders/web", Assert.Single((await leash.Client.GetStateAsync(default)).Units).Unit);
        }
        finally
        {
            await hanging.AnswerAsync();
        }
    }

    [RootFact]
    public async Task What_waits_for_its_log_can_be_stopped_and_never_runs()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var hanging = await HangingDisk.CreateAsync(leash);
        await hanging.HangAsync();

        try
        {
            var start = leash.StartShellAsync("orders/web", $"touch '{leash.MakeFile("ran")}'", log: hanging.Folder + "/log");
            await leash.Client.StopAsync("orders/web", 9, TimeSpan.Zero, default).WaitAsync(Patience);
            await ProcessUnitTests.Refused("leash.failed", () => start);
            await leash.Client.CloseEpochAsync("orders", new(1, 1), default);
        }
        finally
        {
            await hanging.AnswerAsync();
        }

        await RunningLeash.EventuallyAsync(() => leash.ToolAsync("ls", hanging.Folder).Result.Contains("log", StringComparison.Ordinal));
        Assert.Empty((await leash.Client.GetStateAsync(default)).Units);
        Assert.False(File.Exists(leash.MakeFile("ran")));
    }

    [RootFact]
    public async Task A_folder_to_mount_upon_that_does_not_answer_delays_nothing()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var hanging = await HangingDisk.CreateAsync(leash);
        await using var disk = await LoopDisk.CreateAsync(leash);
        await hanging.HangAsync();

        try
        {
            var mount = disk.MountAsync(target: hanging.Folder + "/new");
            await leash.Client.ArmAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMinutes(5)), default).WaitAsync(Patience);
            await leash.Client.UnmountAsync("orders/data", default).WaitAsync(Patience);
            await disk.MountAsync().WaitAsync(Patience);
            await hanging.AnswerAsync();
            await ProcessUnitTests.Refused("leash.failed", () => mount);
        }
        finally
        {
            await hanging.AnswerAsync();
        }

        Assert.True(await disk.IsMountedAsync());
        await leash.Client.UnmountAsync("orders/data", default);
    }

    [RootFact]
    public async Task A_log_that_nobody_reads_delays_nothing()
    {
        await using var leash = await (await RunningLeash.StartWithLogReaderAsync()).ArmedAsync();
        var reader = leash.LogReader;
        Libc.kill(reader, 19 /* SIGSTOP */);
        await leash.ToolAsync("sh", "-c", $"dd if=/dev/zero of='{leash.LogPipe}' bs=4096 oflag=nonblock conv=notrunc 2>/dev/null || true");

        try
        {
            await leash.StartShellAsync("orders/web", "true").WaitAsync(Patience);
            await leash.NextAsync<LeashEvent.UnitExited>();
            var server = await leash.StartShellAsync("orders/server", "exec sleep 1000").WaitAsync(Patience);
            await leash.Client.ExpireAsync(leash.Incarnation, "a test", default).WaitAsync(Patience);
            await leash.NextAsync<LeashEvent.Clean>();
            Assert.False(RunningLeash.IsAlive(server));
        }
        finally
        {
            Libc.kill(reader, 18 /* SIGCONT */);
        }

        await leash.SaysAsync("clean: all resources of incarnation");
    }
}
