using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

/// <summary>A file system that is held still ends nothing, stops nobody for longer than was said, and outlives nothing.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class FreezeTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    [RootFact]
    public async Task Writers_wait_until_the_thaw_and_the_disk_can_be_read_as_it_is_meanwhile()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();
        var writer = await StartWriterAsync(leash, disk);

        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        var before = await leash.ToolAsync("sha256sum", disk.Device);
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default));
        await leash.Client.KeepFrozenAsync("orders/data", default);
        await RunningLeash.EventuallyAsync(() => IsWaiting(writer));
        Assert.DoesNotContain("needs_recovery", await leash.ToolAsync("dumpe2fs", "-h", disk.Device), StringComparison.Ordinal);
        Assert.Equal(before, await leash.ToolAsync("sha256sum", disk.Device));
        var ended = await leash.Client.ThawAsync("orders/data", default);

        Assert.True(ended.Held, ended.Reason);
        await RunningLeash.EventuallyAsync(() => leash.ToolAsync("sha256sum", disk.Device).Result != before);
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.KeepFrozenAsync("orders/data", default));
    }

    [RootFact]
    public async Task What_nobody_keeps_thaws_by_itself_and_what_is_kept_at_its_limit()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();

        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        await leash.ToolAsync("touch", disk.Target + "/after");
        var left = await leash.Client.ThawAsync("orders/data", default);
        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), TimeSpan.FromSeconds(1)), default);
        await leash.ToolAsync("touch", disk.Target + "/later");
        var limited = await leash.Client.ThawAsync("orders/data", default);

        Assert.Equal((false, "its keepalives stopped"), (left.Held, left.Reason));
        Assert.Equal((false, "its time limit expired"), (limited.Held, limited.Reason));
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), TimeSpan.FromMinutes(1)), default));
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.FreezeAsync(new("orders/other", leash.Warrant(), Long), default));
    }

    [RootFact]
    public async Task Somebody_elses_thaw_is_noticed()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();

        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        await leash.ToolAsync("fsfreeze", "--unfreeze", disk.Target);

        Assert.False((await leash.Client.ThawAsync("orders/data", default)).Held);
    }

    [RootFact]
    public async Task Stopping_anything_of_the_role_ends_it_first()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();
        var writer = await StartWriterAsync(leash, disk);
        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        await RunningLeash.EventuallyAsync(() => IsWaiting(writer));

        await leash.Client.StopAsync("orders/web", 15, TimeSpan.FromSeconds(20), default);
        var stopped = await leash.Client.ThawAsync("orders/data", default);
        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        await leash.Client.UnmountAsync("orders/data", default);

        Assert.Equal((false, "the role is being stopped"), (stopped.Held, stopped.Reason));
        Assert.False(await disk.IsMountedAsync());
        await leash.ToolAsync("e2fsck", "-fn", disk.Device);
    }

    [RootFact]
    public async Task At_the_deadline_writers_that_wait_are_ended_and_the_device_is_free()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();
        var writer = await StartWriterAsync(leash, disk);
        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        await RunningLeash.EventuallyAsync(() => IsWaiting(writer));
        var frozen = await WrittenAsync(leash, disk);

        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(30)), default);
        var kept = KeepWhileAllowedAsync(leash); // Whoever rehearses does not know that the lease is over.
        await leash.NextAsync<LeashEvent.Clean>();
        await kept;

        Assert.False(RunningLeash.IsAlive(writer));
        Assert.False(await disk.IsMountedAsync());
        Assert.Equal(frozen, await WrittenAsync(leash, disk)); // What waited was not written after all.
    }

    [RootFact]
    public async Task A_file_system_that_others_froze_stands_in_the_way_of_neither_unmount_nor_deadline()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();

        await leash.ToolAsync("fsfreeze", "--freeze", disk.Target);
        await leash.Client.UnmountAsync("orders/data", default);
        await disk.MountAsync();
        await leash.ToolAsync("fsfreeze", "--freeze", disk.Target);
        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(30)), default);
        await leash.NextAsync<LeashEvent.Clean>();

        Assert.False(await disk.IsMountedAsync());
    }

    [RootFact]
    public async Task A_leash_that_is_killed_meanwhile_leaves_nothing_frozen_to_its_successor()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();
        var writer = await StartWriterAsync(leash, disk);
        await leash.Client.FreezeAsync(new("orders/data", leash.Warrant(), Long), default);
        await RunningLeash.EventuallyAsync(() => IsWaiting(writer));

        await leash.KillAsync();
        await leash.LaunchAsync();

        Assert.False(RunningLeash.IsAlive(writer));
        Assert.False(await disk.IsMountedAsync());
        await leash.ArmedAsync();
        await disk.MountAsync();
        await leash.ToolAsync("touch", disk.Target + "/again");
    }

    private static async Task KeepWhileAllowedAsync(RunningLeash leash)
    {
        try
        {
            while (true)
            {
                await leash.Client.KeepFrozenAsync("orders/data", default);
                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, CancellationToken.None);
            }
        }
        catch (LeashRefusedException)
        {
        }
    }

    private static async Task<int> StartWriterAsync(RunningLeash leash, LoopDisk disk)
    {
        var writer = await leash.StartShellAsync("orders/web", $"cd \"{disk.Target}\" && while :; do echo x >>written; done");
        await RunningLeash.EventuallyAsync(() => disk.TryAsync("test", "-s", disk.Target + "/written").Result);
        return writer;
    }

    /// <summary>In uninterruptible sleep: it cannot even be killed.</summary>
    private static bool IsWaiting(int process) => File.ReadAllText($"/proc/{process}/stat") is var stat && stat[stat.LastIndexOf(')') + 2] == 'D';

    /// <summary>How much the writer has written, as the disk has it.</summary>
    private static Task<string> WrittenAsync(RunningLeash leash, LoopDisk disk) => leash.ToolAsync("sh", "-c", $"debugfs -R 'cat /written' {disk.Device} 2>/dev/null | wc -c");
}
