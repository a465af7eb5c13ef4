using System.Diagnostics;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

/// <summary>The FUSE server here never answers, so a leash that touched its mount would hang.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class FuseMountTests
{
    private const string Server = "orders/restore";

    [RootFact]
    public async Task The_mount_of_a_killed_server_stays_until_the_stop_and_then_frees_the_disk()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();
        var other = await leash.StartShellAsync("other/web", "exec sleep 1000");
        var target = $"{disk.Target}/restored";
        var server = await ServeAsync(leash, target);
        await RunningLeash.EventuallyAsync(() => IsMounted(other, target));

        Libc.kill(server, Libc.SIGKILL);
        Assert.Equal(Server, (await leash.NextAsync<LeashEvent.UnitExited>()).Unit);

        Assert.False(await disk.TryAsync("touch", $"{target}/file"));
        Assert.Equal(
            0,
            (await leash.Client.GetStateAsync(default)).Units.Single(unit => unit.Unit == Server).ProcessId
        );
        await leash.Client.StopAsync(Server, 15, TimeSpan.FromSeconds(30), default);
        Assert.False(IsMounted(other, target));
        await leash.Client.UnmountAsync("orders/data", default);
    }

    [RootFact]
    public async Task A_stop_spares_the_disk_that_is_mounted_at_the_same_directory()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);
        await disk.MountAsync();
        await ServeAsync(leash, disk.Target);

        await leash.Client.StopAsync(Server, 9, TimeSpan.Zero, default);

        Assert.Equal("ext4", MountsOf(leash.ProcessId).Single(mount => mount.Target == disk.Target).FileSystem);
    }

    [RootFact]
    public async Task A_server_with_a_blocked_client_is_suspended_and_then_revoked_at_expiry()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        var target = leash.MakeFile("restored");
        var server = await ServeAsync(leash, target);
        var writer = await leash.StartShellAsync("orders/writer", $"exec touch {target}/file");
        await RunningLeash.EventuallyAsync(() =>
            File.ReadAllText($"/proc/{writer}/stat").Contains("(touch) D", StringComparison.Ordinal)
        );

        await leash.Client.SetKillTimeAsync(TimeSpan.FromSeconds(30), default);
        await leash.Client.SetSuspensionAsync(new(TimeSpan.FromMinutes(5), []), default);
        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.Zero), default);
        await leash.SaysAsync("processes are frozen");
        Assert.True(RunningLeash.IsAlive(server));
        await leash.Client.ExpireAsync(leash.Incarnation, "another node took over", default);
        await leash.NextAsync<LeashEvent.Clean>();

        Assert.False(RunningLeash.IsAlive(writer));
        Assert.False(IsMounted(leash.ProcessId, target));
        Assert.False(File.Exists($"{target}/file"));
    }

    [RootTheory]
    [InlineData(false)]
    [InlineData(true)] // A shared volume's mount is an instance, and its users are other roles.
    public async Task At_expiry_the_mount_outlasts_the_roles_processes_without_counting_as_stuck(bool isInstance)
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync("--kill-time", "2000")).ArmedAsync();
        var target = leash.MakeFile("restored");
        await ServeAsync(leash, target, isInstance ? "data@a" : null);
        var writer = await leash.StartShellAsync("orders/writer", "exec sleep 1000");

        // The writer's namespace cannot end until this process reaps the child that it has there.
        using var parent = TestProcess.Start(
            new ProcessStartInfo(
                "nsenter",
                [
                    $"--target={writer}",
                    "--pid",
                    "--no-fork",
                    "perl",
                    "-e",
                    "$| = 1; fork or exit; print qq(forked\\n); <STDIN>; wait",
                ]
            )
            {
                RedirectStandardInput = true,
            }
        );
        try
        {
            Assert.Equal("forked", await parent.ReadLineAsync());
            await leash.Client.ExpireAsync(leash.Incarnation, "another node took over", default);
            await leash.SaysAsync("slow-exit");
            Assert.True(IsMounted(leash.ProcessId, target));
        }
        finally
        {
            parent.Input.Close();
            await parent.WaitForExitAsync();
        }

        await leash.NextAsync<LeashEvent.Clean>();
        Assert.False(IsMounted(leash.ProcessId, target));
    }

    [RootTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_volume_whose_process_waits_for_its_own_connection_still_ends(bool expires)
    {
        // Like a thread that drops a cache, the child keeps the connection open while it waits for a reply.
        const string Script = """
            mkdir -p "$0" && exec 4<>/dev/fuse &&
            mount -ic -t fuse.holdfast-volume -o fd=4,rootmode=40000,user_id=0,group_id=0 test "$0" && exec perl -e '
              use POSIX; POSIX::read(4, $init, 1 << 20);
              $reply = pack("L l a8 L L x56", 80, 0, substr($init, 8, 8), 7, 31); POSIX::write(4, $reply, 80);
              fork or stat $ARGV[0], exit;
              POSIX::read(4, $request, 1 << 20); open $taken, ">", "$ARGV[0].taken"; sleep' "$0"
            """;
        await using var leash = await (await RunningLeash.StartIsolatedAsync("--kill-time", "2000")).ArmedAsync();
        var target = leash.MakeFile("volume");
        await StartAsync(leash, Script, target);
        await RunningLeash.EventuallyAsync(() => File.Exists($"{target}.taken"));

        if (expires)
        {
            await leash.Client.ExpireAsync(leash.Incarnation, "another node took over", default);
            await leash.NextAsync<LeashEvent.Clean>();
        }
        else
        {
            await leash.Client.StopAsync(Server, 9, TimeSpan.Zero, default).WaitAsync(Wait.Limit);
        }

        Assert.DoesNotContain(MountsOf(leash.ProcessId), mount => mount.Target == target);
    }

    [RootFact]
    public async Task A_successor_detaches_the_mount_that_a_killed_leash_left()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        var target = leash.MakeFile("restored");
        await ServeAsync(leash, target);

        await leash.KillAsync();
        Assert.True(IsMounted(leash.Holder!.Value, target));
        await leash.LaunchAsync();

        Assert.False(IsMounted(leash.Holder.Value, target));
    }

    [RootFact]
    public async Task The_mounts_of_an_images_partitions_are_detached_with_their_parent()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        var target = leash.MakeFile("inside");
        const string Script = """
            mkfs.ext4 -q "$0.img" 8M && mkdir "$0" && mount -t tmpfs holdfast-partitions "$0" &&
            mkdir "$0/p1" && mount -o loop,ro "$0.img" "$0/p1" && exec sleep 1000
            """;
        await StartAsync(leash, Script, target);
        await RunningLeash.EventuallyAsync(() => Mounts() == 2);

        await leash.Client.StopAsync(Server, 9, TimeSpan.Zero, default);

        Assert.Equal(0, Mounts());

        int Mounts() => MountsOf(leash.ProcessId).Count(one => one.Target.StartsWith(target, StringComparison.Ordinal));
    }

    private static Task<int> StartAsync(RunningLeash leash, string script, string target, string? role = null) =>
        leash.Client.StartAsync(
            new()
            {
                Unit = role is null ? Server : $"{role}/volume",
                Warrant = role is null ? leash.Warrant() : leash.Warrant() with { Role = role },
                Command = ["sh", "-c", script, target],
                Revocations = [Revocations.FuseMounts(target)],
            },
            default
        );

    private static async Task<int> ServeAsync(RunningLeash leash, string target, string? role = null)
    {
        const string Script = """
            mkdir -p "$0" && exec 4<>/dev/fuse &&
            mount -ic -t fuse.test -o fd=4,rootmode=40000,user_id=0,group_id=0 test "$0" && exec sleep 1000
            """;
        var server = await StartAsync(leash, Script, target, role);
        await RunningLeash.EventuallyAsync(() => IsMounted(leash.ProcessId, target));
        return server;
    }

    private static bool IsMounted(int seenBy, string target) =>
        MountsOf(seenBy).Exists(mount => mount.Target == target && mount.FileSystem == "fuse.test");

    private static List<MountTable.Entry> MountsOf(int process) => MountTable.Read($"{process}");
}
