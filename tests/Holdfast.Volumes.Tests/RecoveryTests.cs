using static Holdfast.Volumes.Tests.Support.PosixFile;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class RecoveryTests
{
    [RootTheory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    public async Task Unsynced_writes_are_replayed_after_a_power_cut(string fileSystem)
    {
        await using var lab = await VolumeLab.StartAsync(fileSystem: fileSystem);
        using var file = lab.A.Open("f");
        file.Write("first, and too long");
        Assert.Equal(0, LibC.ftruncate(file.Handle.Number, 5));
        using var appender = lab.A.Open("f", LibC.ReadWrite | Append);
        appender.Write(" second");
        using var other = lab.B.Open("g");
        other.Write("other");

        await lab.StopServerAsync(Fault.PowerCut);
        Assert.Equal("", TextOf($"{lab.Disk.Path}/g"));
        lab.StartServer();

        file.Sync();
        Assert.Equal(("first second", "other"), (TextOf(lab.B["f"]), TextOf(lab.A["g"])));
    }

    [RootTheory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    public async Task Synced_data_and_names_survive_a_power_cut_that_also_ends_their_node(string fileSystem)
    {
        await using var lab = await VolumeLab.StartAsync(fileSystem: fileSystem);
        await lab.RunAsync(
            "printf synced | dd of=a/f conv=fsync status=none; printf dsync | dd of=a/g oflag=dsync status=none; mkdir a/d; mv a/f a/d"
        );

        await FailOverWithoutAsync(lab, lab.A);

        Assert.Equal(("synced", "dsync"), (TextOf(lab.B["d/f"]), TextOf(lab.B["g"])));
    }

    [RootFact]
    public async Task A_closed_file_survives_a_power_cut_that_also_ends_its_node()
    {
        await using var lab = await VolumeLab.StartAsync();
        using (var file = lab.A.Open("f"))
            file.Write("closed");

        await FailOverWithoutAsync(lab, lab.A);

        Assert.Equal("closed", TextOf(lab.B["f"]));
    }

    [RootFact]
    public async Task A_replay_never_overwrites_what_another_node_wrote_later()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var earlier = lab.A.Open("f");
        using var later = lab.B.Open("f");
        earlier.Write("old old");
        later.Write("new");
        later.Sync();

        await FailOverWithoutAsync(lab, lab.B);

        Assert.Equal("new old", earlier.Text);
    }

    [RootFact]
    public async Task A_replay_does_not_undo_a_modification_time()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var file = lab.A.Open("f");
        file.Write("data\n");
        await lab.RunAsync("touch -d @1000 a/f");

        await lab.InjectAsync(Fault.PowerCut);

        Assert.Equal("1000 5", await lab.RunAsync("stat -c '%Y %s' b/f"));
    }

    [RootFact]
    public async Task A_replay_that_fails_makes_fsync_fail_until_the_file_is_reopened()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var file = lab.A.Open("f");
        file.Write("lost");

        await lab.StopServerAsync(Fault.PowerCut);
        await lab.RunAsync("chattr +i disk/f");
        lab.StartServer();

        Assert.Equal(Errno.InputOutput, ErrorOf(file.Sync));
        Assert.Equal(Errno.InputOutput, ErrorOf(file.Sync));
        using var reopened = lab.A.Open("f");
        Assert.Equal(0, ErrorOf(reopened.Sync));
        await lab.WaitForLogAsync("a: Unsynced writes to a file were lost");
    }

    [RootFact]
    public async Task A_node_that_misses_the_grace_period_can_write_nothing_until_it_mounts_again()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1);
        using var written = lab.A.Open("written");
        using var locked = lab.A.Open("locked");
        written.Write("lost");
        Assert.True(locked.Flock(Exclusive));

        lab.A.CutOff();
        lab.ReclaimTimeout = TimeSpan.FromMilliseconds(50);
        await lab.InjectAsync(Fault.PowerCut);
        await Wait.UntilAsync(() => !lab.Server.Status.IsRecovering, "the end of the grace period");
        lab.A.Rejoin();
        await lab.WaitForLogAsync("a: The server has ended this node's session. Unsynced writes to 1 file(s)");

        Assert.Equal(Errno.InputOutput, ErrorOf(written.Sync));
        Assert.Equal(Errno.InputOutput, ErrorOf(() => locked.Write("unprotected")));
        Assert.Equal(Errno.InputOutput, ErrorOf(() => written.Write("guarded by the lock")));
        Assert.Equal(Errno.InputOutput, ErrorOf(() => lab.A.Open("new").Dispose()));
        await lab.A.KillAsync();
        await lab.A.MountAsync(Wait.Limit, Wait.Limit);
        Assert.Equal("", TextOf(lab.A["written"]));
        await lab.RunAsync("flock -n a/locked echo again > a/locked");
    }

    [RootFact]
    public async Task The_grace_period_lasts_until_each_node_has_returned_or_lost_its_lease()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 3);
        using var holder = lab.B.Open("f");
        using var other = lab.A.Open("f");
        Assert.True(holder.Flock(Exclusive));

        lab.B.CutOff();
        lab.C.CutOff();
        await lab.InjectAsync(Fault.Move);
        var locking = Shell.InBackground(() => Assert.False(other.Flock(Exclusive)));
        await Wait.UntilAsync(() => lab.Server.Status.AwaitedNodes is ["b", "c"], "the first node");
        lab.B.Rejoin();
        await Wait.UntilAsync(() => lab.Server.Status.AwaitedNodes is ["c"], "the second node");
        Assert.False(locking.IsCompleted);

        await lab.EndLeaseAsync(lab.C);
        await locking.WaitAsync(Wait.Limit);
    }

    [RootFact]
    public async Task A_move_during_the_grace_period_keeps_the_replays_that_have_not_arrived()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1);
        using var file = lab.A.Open("f");
        file.Write("kept");

        lab.A.CutOff();
        await lab.InjectAsync(Fault.PowerCut);
        await lab.InjectAsync(Fault.Move);
        lab.A.Rejoin();

        Assert.Equal("kept", file.Text);
    }

    [RootTheory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    public async Task A_deleted_file_stays_usable_through_every_fault_until_it_is_closed(string fileSystem)
    {
        await using var lab = await VolumeLab.StartAsync(fileSystem: fileSystem);
        var (deleted, replaced) = (lab.A.Open("deleted"), lab.A.Open("replaced"));
        await lab.RunAsync("rm b/deleted; touch b/new; mv b/new b/replaced");

        foreach (var fault in Enum.GetValues<Fault>())
        {
            deleted.Write($"{fault, -20}");
            replaced.Write($"{fault, 20}");
            await lab.InjectAsync(fault);
            Assert.Equal(($"{fault, -20}", $"{fault, 20}"), (deleted.Text, replaced.Text));
            Assert.Equal(0u, deleted.Handle.Stat().Links);
        }

        deleted.Dispose();
        replaced.Dispose();
        var orphans = $"{lab.Disk.Path}/{VolumeServer.StateDirectory}/orphans";
        await Wait.UntilAsync(() => Directory.GetFiles(orphans).Length == 0, "the deletion");
    }

    [RootFact]
    public async Task An_unmount_makes_the_writes_durable_and_no_server_waits_for_that_node()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("printf unsynced > a/f");

        await lab.A.UnmountAsync();
        await lab.WaitForLogAsync("it unmounted the volume");
        await lab.InjectAsync(Fault.PowerCut);

        Assert.Equal("unsynced", TextOf(lab.B["f"]));
    }

    [RootFact]
    public async Task A_failed_disk_ends_the_server_and_pauses_IO_instead_of_failing_it()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1);
        using var file = lab.A.Open("f");
        file.Write("data");

        lab.Disk.CutPower();
        var syncing = Shell.InBackground(file.Sync);
        var failure = Assert.IsType<HoldfastException>(await lab.Server.Failed.WaitAsync(Wait.Limit));
        Assert.Equal("shared-volume.disk-failed", failure.Code);
        await lab.StopServerAsync(Fault.Crash);
        await lab.Disk.RemountAsync();
        lab.StartServer();

        await syncing;
        Assert.Equal("data", file.Text);
    }

    [RootFact]
    public async Task A_new_name_is_durable_before_another_node_sees_it()
    {
        await using var lab = await VolumeLab.StartAsync();
        var isSeen = false;

        var cut = lab.AfterNextChange(() =>
        {
            isSeen = Directory.Exists(lab.B["d"]);
            lab.Disk.CutPower();
        });
        var creating = lab.RunAsync("mkdir a/d");
        await cut;
        await lab.StopServerAsync(Fault.Crash);
        await lab.Disk.RemountAsync();

        Assert.True(isSeen && Directory.Exists($"{lab.Disk.Path}/d"));
        lab.StartServer();
        await creating;
    }

    private static async Task FailOverWithoutAsync(VolumeLab lab, LabNode node)
    {
        await node.KillAsync();
        await lab.StopServerAsync(Fault.PowerCut);
        await lab.EndLeaseAsync(node);
        lab.StartServer();
    }
}
