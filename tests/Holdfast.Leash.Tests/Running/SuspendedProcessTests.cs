using System.Diagnostics;
using System.Globalization;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Suspension;

namespace Holdfast.Leash.Tests.Running;

[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class SuspendedProcessTests
{
    [RootFact]
    public async Task Daemons_are_frozen_and_thawed_but_infrastructure_is_not()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var etcd = await leash.StartShellAsync("@etcd", "exec sleep 1000");
        var daemon = await leash.StartDaemonisingAsync();

        await SuspendAsync(leash);

        await RunningLeash.EnforcedAsync(() => IsFrozen(daemon));
        Assert.False(IsFrozen(etcd));
        var deadline = (await leash.Client.GetStateAsync(default)).Deadline;
        await RunningLeash.EnforcedAsync(() => SuspensionMarker.Confirms(leash.RunDirectory, deadline));
        await leash.Client.ArmAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMinutes(1)), default);
        await RunningLeash.EventuallyAsync(() => !IsFrozen(daemon));
        Assert.True(RunningLeash.IsAlive(daemon));
    }

    [RootFact]
    public async Task Frozen_processes_are_killed_and_the_next_incarnation_can_start_new_ones()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var daemon = await leash.StartDaemonisingAsync();
        await SuspendAsync(leash);

        await leash.Client.ExpireAsync(leash.Incarnation, "another node took over", default);
        await leash.NextAsync<LeashEvent.Clean>();

        Assert.False(RunningLeash.IsAlive(daemon));
        await leash.ArmedAsync();
        Assert.False(IsFrozen(await leash.StartDaemonisingAsync()));
    }

    [RootFact]
    public async Task Frozen_processes_die_with_the_leash()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var daemon = await leash.StartDaemonisingAsync();
        await SuspendAsync(leash);

        await leash.KillAsync();

        await RunningLeash.EnforcedAsync(() => !RunningLeash.IsAlive(daemon));
    }

    [RootFact]
    public async Task A_unit_that_mounted_a_disk_by_itself_is_killed_instead()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var (image, target) = (leash.MakeFile("image"), leash.MakeFile("private"));
        var pid = await leash.StartShellAsync(
            "orders/web",
            $"mkfs.ext4 -q {image} 8M && mkdir {target} && mount -o loop {image} {target} && exec sleep 1000"
        );
        await RunningLeash.EventuallyAsync(() => MountTable.Read($"{pid}").Exists(mount => mount.Target == target));

        await SuspendAsync(leash, expected: $"could still write to {target}");

        await RunningLeash.EnforcedAsync(() => !RunningLeash.IsAlive(pid));
    }

    [RootFact]
    public async Task A_unit_that_is_exiting_delays_the_suspension_without_ending_the_lease()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var daemon = await leash.StartDaemonisingAsync();
        var main = await leash.StartShellAsync("orders/batch", "exec sleep 1000");
        var init = int.Parse(File.ReadAllText($"/proc/{main}/stat").Split(' ')[3], CultureInfo.InvariantCulture);

        // The init cannot finish exiting until this process reaps the child that it has in the unit's namespace.
        const string Script = "$| = 1; fork or exit; print qq(forked\\n); <STDIN>; wait";
        using var parent = TestProcess.Start(
            new ProcessStartInfo("nsenter", [$"--target={init}", "--pid", "--no-fork", "perl", "-e", Script])
            {
                RedirectStandardInput = true,
            }
        );
        try
        {
            Assert.Equal("forked", await parent.ReadLineAsync());
            await leash.ToolAsync("sh", "-c", $"kill -KILL {main}");
            await RunningLeash.EventuallyAsync(() => new FileInfo($"/proc/{init}/ns/mnt").LinkTarget is null);

            await ReachDeadlineAsync(leash);

            // The group counts as frozen only after the init is gone, so wait for the request instead.
            await RunningLeash.EnforcedAsync(() => GroupHas(init, "cgroup.freeze", "1"));
            var state = await leash.Client.GetStateAsync(default);
            Assert.Equal((false, false), (state.Expired, state.Silent));
        }
        finally
        {
            parent.Input.Close();
            await parent.WaitForExitAsync();
        }

        await leash.SaysAsync("processes are frozen");
        Assert.True(RunningLeash.IsAlive(daemon));
    }

    [Theory]
    [InlineData("nfs4", true, true)]
    [InlineData("fuse.holdfast-volume", true, true)]
    [InlineData("nfs4", false, false)]
    [InlineData("btrfs", true, false)]
    public void Of_the_hosts_mounts_only_writable_network_ones_prevent_suspension(
        string type,
        bool writable,
        bool prevents
    )
    {
        List<MountTable.Entry> mounts =
        [
            new("/data", "source", "0:50", false) { FileSystem = type, IsWritable = writable },
        ];

        Assert.Equal(prevents, UnmanagedMounts.Find(mounts, mounts, areVolumesFenced: false) is not null);
        Assert.Equal(
            prevents && type != SuspensionPolicy.SharedVolumes,
            UnmanagedMounts.Find(mounts, mounts, areVolumesFenced: true) is not null
        );
    }

    private static async Task SuspendAsync(RunningLeash leash, string expected = "processes are frozen")
    {
        await ReachDeadlineAsync(leash);
        await leash.SaysAsync(expected);
    }

    private static async Task ReachDeadlineAsync(RunningLeash leash)
    {
        await leash.Client.SetKillTimeAsync(TimeSpan.FromSeconds(30), default);
        await leash.Client.SetSuspensionAsync(new(TimeSpan.FromMinutes(5), []), default);
        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.Zero), default);
    }

    private static bool IsFrozen(int pid) => GroupHas(pid, "cgroup.events", "frozen 1");

    private static bool GroupHas(int pid, string name, string setting)
    {
        var group = File.ReadLines($"/proc/{pid}/cgroup")
            .Single(line => line.StartsWith("0::", StringComparison.Ordinal))[3..];
        string[] files = [$"/sys/fs/cgroup{group}/{name}", $"/sys/fs/cgroup/unified{group}/{name}"];
        return files.Where(File.Exists).Any(file => File.ReadLines(file).Contains(setting));
    }
}
