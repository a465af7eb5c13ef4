using System.Net;
using System.Net.Sockets;
using Holdfast.Blocks.Machines;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Blocks.Tests.Machines;

[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class MachineBackupTests
{
    private const string Listing =
        "find data -printf '%p %y %m %n %T@\\n' | grep -v '^data d\\| d ' | sort; find data -type f | sort | xargs cat";

    [RootFact]
    public async Task A_backup_has_the_local_volumes_and_says_how_each_was_read()
    {
        using var machine = await SmallMachine.CreateAsync();

        var output = (await machine.TryBackUpAsync()).Succeeded();

        Assert.Matches(@"Volume / \(.*\): read live", output);
        Assert.Matches(@"Volume /data \(.*\): read from a btrfs snapshot", output);
        Assert.Contains("(machine, read live)", (await machine.Space.HoldfastAsync("snapshots")).Succeeded());
        await using var vault = await machine.Space.OpenVaultAsync();
        var backup = await machine.LatestAsync(vault);
        Assert.Equal(["/"], backup.Snapshot.Facts.LiveVolumes);
        Assert.False(backup.Snapshot.Facts.IsIncomplete);
        Assert.Equal(
            [("/", "ext4", SnapshotKind.None), ("/data", "btrfs", SnapshotKind.Btrfs)],
            backup.Description.Volumes.Select(volume => (volume.MountPoint, volume.FileSystem, volume.HeldBy))
        );
        Assert.Equal(["beneath"], await backup.ListFilesAsync("/memory", default));
        Assert.Empty(await backup.ListFilesAsync("/tmp", default));
        Assert.Equal("7\n", (await machine.Space.RunAsync("restic", "dump", "latest", "/data/kept/7")).Succeeded());
        Assert.Equal("kept\nlinked\ntwo\n", await machine.ShellAsync("ls -A root/data"));

        (await machine.TryBackUpAsync("--exclude", "*.json")).FailedWith("machine.description-excluded");
        (await machine.TryBackUpAsync("/etc")).FailedWith("usage.paths-and-machine");
    }

    [RootFact, Slow]
    public async Task A_lost_volume_fails_each_backup_until_it_is_retired_and_the_plan_names_its_last_backup()
    {
        using var machine = await SmallMachine.CreateAsync();
        await machine.ShellAsync("echo '/dev/usb /never ext4 nofail' >>root/etc/fstab");
        await machine.BackUpAsync();
        await machine.ShellAsync("umount root/data");

        (await machine.TryBackUpAsync("--allow-empty")).FailedWith("/data is not mounted");
        var snapshots = await machine.Space.SnapshotsAsync();
        var (whole, partial) = (snapshots[0].ShortId, snapshots[1].ShortId);
        Assert.Matches($"no data from /data.*--snapshot {partial}", await PlanAsync("latest"));
        Assert.Matches($"(?s)lacks the volume /data.*has it is {whole}.*volume /never", await PlanAsync(partial));

        await machine.ShellAsync("sed -i /data/d root/etc/fstab");
        (await machine.TryBackUpAsync()).FailedWith("remove its mount point");
        await machine.ShellAsync("rmdir root/data");
        await machine.BackUpAsync();

        async Task<string> PlanAsync(string snapshot)
        {
            string[] options = ["--file", machine.Space["new.raw"], "--snapshot", snapshot, "--dry-run", "--json"];
            return (
                await machine.Space.HoldfastAsync(["recover", "node", snapshots[0].Facts.Node!, .. options])
            ).Succeeded();
        }
    }

    [RootFact, Slow]
    public async Task A_disk_gets_the_drivers_that_its_initrd_may_lack_and_other_references_are_named()
    {
        using var machine = await SmallMachine.CreateAsync();
        await machine.ShellAsync("cd root; echo What=$(findmnt -no SOURCE data) >etc/data.mount");
        await machine.BackUpAsync();
        await using (var first = await machine.Space.OpenVaultAsync())
        {
            var original = new MachineDisk(await machine.LatestAsync(first), TimeProvider.System);
            Assert.Contains(DriverInitrd.UnavailableWarning, await original.InspectAsync(default));
        }

        await machine.ShellAsync(
            """
            cd root; rm usr; mkdir -p usr/lib/modules/6.1.0-9/fs etc/initramfs-tools
            touch etc/initramfs-tools/initramfs.conf
            for path in host/usr/* host/usr/lib/*; do test -e ${path#host/} || ln -s /$path ${path#host/}; done
            cd usr/lib/modules/6.1.0-9
            printf 'fs/ext4.ko.xz: fs/jbd2.ko.xz\nfs/jbd2.ko.xz:\nfs/xfs.ko.xz:\n' >modules.dep
            for name in ext4 jbd2 xfs; do echo $name >fs/$name.ko.xz; done
            """
        );
        await machine.BackUpAsync();
        await using var vault = await machine.Space.OpenVaultAsync();
        var disk = new MachineDisk(await machine.LatestAsync(vault), TimeProvider.System);

        await disk.WriteAsync(machine.Space["disk.raw"], default);

        Assert.Contains(": /etc/data.mount (/dev/loop", Assert.Single(await disk.InspectAsync(default)));
        Assert.Matches(
            @"rd\.hostonly=0\ninitrd /\.holdfast-boot/drivers\.cpio '/boot/initrd.*\nboot\next4\njbd2\n"
                + @"(/sbin/modprobe .* ext4 .*\n){2}",
            await machine.InDiskAsync("disk.raw", "cd .holdfast-boot; cat grub.cfg; cpio -i --to-stdout <drivers.cpio")
        );
    }

    [RootFact]
    public async Task A_refresh_writes_only_the_changes_and_never_over_a_disk_that_was_used()
    {
        using var machine = await SmallMachine.CreateAsync();
        await machine.ShellAsync("mkdir -p root/data/gone/below root/data/swapped; touch root/data/gone/below/file");
        await WriteAsync();
        Assert.Matches(
            "^UUID=\\S+ / ext4 .*\n# Disabled.* / .*\n# Disabled.* /data .*\n# Disabled.* swap .*\nlinux '/boot/vmlinuz-6.1.0-9' root=UUID=",
            await machine.InDiskAsync("disk.raw", "test ! -e .holdfast-machine; cat etc/fstab .holdfast-boot/grub.cfg")
        );

        await machine.ShellAsync(
            "cd root/data; rm -r gone swapped; echo new >swapped; echo more >>kept/7; chmod 600 kept/8"
        );
        Assert.Equal(3, (await WriteAsync()).Files);

        // The moved name must remain a link to the one that did not change.
        await machine.ShellAsync("cd root/data; mv linked moved; rm kept/9");
        await WriteAsync();

        await machine.ShellAsync("printf x | dd of=disk.raw bs=1 seek=1000000 conv=notrunc");
        Assert.Equal("machine.disk-exists", (await Assert.ThrowsAsync<HoldfastException>(WriteAsync)).Code);
        await machine.ShellAsync("rm disk.raw.holdfast.json; echo precious >disk.raw");
        Assert.Equal("machine.disk-exists", (await Assert.ThrowsAsync<HoldfastException>(WriteAsync)).Code);
        Assert.Equal("precious\n", await machine.ShellAsync("cat disk.raw"));

        async Task<MachineDiskResult> WriteAsync()
        {
            await machine.BackUpAsync();
            await using var vault = await machine.Space.OpenVaultAsync();
            var disk = new MachineDisk(await machine.LatestAsync(vault), TimeProvider.System);
            var result = await disk.WriteAsync(machine.Space["disk.raw"], default);
            Assert.Equal(
                await machine.ShellAsync($"cd root; {Listing}"),
                await machine.InDiskAsync("disk.raw", Listing)
            );
            return result;
        }
    }

    [RootFact]
    public async Task A_node_is_recovered_to_a_file_without_its_stale_copies_and_only_while_it_is_off()
    {
        using var machine = await SmallMachine.CreateAsync();
        using var agent = new Socket(SocketType.Stream, ProtocolType.Tcp);
        agent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await machine.ShellAsync(
            $$"""
            cd root/var/lib/holdfast
            mkdir -p etcd/member etcd.before-recovery pg
            echo older >etcd.before-recovery/wal
            echo log >etcd/member/wal
            echo '{"mark":7}' >etcd/holdfast-mark
            echo '{"role":"db","copyId":"old"}' >pg/holdfast_member.json
            echo '{"clusterId":"c1","clusterName":"shop","node":"b","address":"127.0.0.1","store":"Etcd","voter":true,
              "apiPort":{{((IPEndPoint)agent.LocalEndPoint!).Port}},"voters":["1","2","3"]}' >node.json
            """
        );
        await machine.BackUpAsync();

        (await RecoverAsync("a", "b.raw")).FailedWith("machine.not-found");
        Assert.Contains("Read live", (await RecoverAsync("b", "b.raw")).Succeeded());

        Assert.Matches(
            "^older\nlog\n\\{\"role\":\"db\",\"copyId\":\"[0-9a-f]{32}\"}$",
            await machine.InDiskAsync(
                "b.raw",
                "cd var/lib/holdfast; ls -A etcd; cat etcd.before-recovery/wal etcd.before-recovery.2/member/wal pg/*"
            )
        );
        (await RecoverAsync("b", "b.raw")).FailedWith("b.raw exists");
        (
            await machine.Space.HoldfastAsync("recover", "node", "b", "--disks", machine.Space["b.raw"], "--dry-run")
        ).FailedWith("only on the recovery media");
        agent.Listen();
        (await RecoverAsync("b", "twin.raw")).FailedWith("Node b is running");
        Assert.False(File.Exists(machine.Space["twin.raw"]));

        Task<ProcessResult> RecoverAsync(string node, string file) =>
            machine.Space.HoldfastAsync(
                "recover",
                "node",
                node,
                "--file",
                machine.Space[file],
                "--yes",
                "--journal-dir",
                machine.Space["journal"]
            );
    }

    [RootFact]
    public async Task An_export_is_a_bootable_disk_and_an_overlay_never_gets_a_new_base()
    {
        using var machine = await SmallMachine.CreateAsync();
        await machine.BackUpAsync();

        (
            await machine.Space.HoldfastAsync(
                "export",
                "latest",
                "--format",
                "qcow2",
                "--target",
                machine.Space["m.qcow2"]
            )
        ).Succeeded();

        await machine.ShellAsync("qemu-img convert m.qcow2 m.raw; ! ls -d .holdfast-*");
        Assert.Equal("7\n", await machine.InDiskAsync("m.raw", "cat data/kept/7"));
        await using var vault = await machine.Space.OpenVaultAsync();
        var (snapshot, state) = ((await machine.LatestAsync(vault)).Snapshot, machine.Space["state"]);
        Directory.CreateDirectory(state);
        await using (var disk = await OpenAsync())
            await disk.WriteAsync(1 << 19, "changed"u8.ToArray(), default);
        await using (var disk = await OpenAsync())
        {
            var head = new byte[1 << 20];
            await disk.ReadAsync(0, head, default);
            Assert.True(head.AsSpan(0, 440).IndexOf("GRUB"u8) > 0 && head.AsSpan(1 << 19).StartsWith("changed"u8));
        }

        File.Delete(Path.Join(state, "disk-0.base.raw"));
        Assert.Equal("overlay.damaged", (await Assert.ThrowsAsync<HoldfastException>(OpenAsync)).Code);

        Task<Overlays.OverlayDisk> OpenAsync() =>
            Overlays.OverlayDisk.OpenAsync(
                vault,
                snapshot,
                new(state, 0),
                new(TimeProvider.System, _ => { }),
                TimeProvider.System,
                default
            );
    }

    [RootFact]
    public async Task The_only_store_of_a_cluster_is_kept()
    {
        using var machine = await SmallMachine.CreateAsync();
        using var agent = new Socket(SocketType.Stream, ProtocolType.Tcp);
        agent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await machine.ShellAsync(
            $$"""
            cd root/var/lib/holdfast
            mkdir -p etcd/member
            echo log >etcd/member/wal
            echo '{"clusterId":"c1","clusterName":"shop","node":"b","address":"127.0.0.1","store":"Etcd","voter":true,
              "apiPort":{{((IPEndPoint)agent.LocalEndPoint!).Port}},"voters":["1"]}' >node.json
            """
        );
        await machine.BackUpAsync();

        var result = await machine.Space.HoldfastAsync(
            "recover",
            "node",
            "b",
            "--file",
            machine.Space["b.raw"],
            "--yes",
            "--journal-dir",
            machine.Space["journal"]
        );

        Assert.Contains("only copy of the cluster store", result.Succeeded());
        Assert.Equal("log\n", await machine.InDiskAsync("b.raw", "cat var/lib/holdfast/etcd/member/wal"));
    }

    [RootFact]
    public async Task A_disk_is_not_copied_over_its_own_source_or_while_either_is_mounted()
    {
        using var space = await Workspace.CreateAsync();
        const string Script = """
            PATH=$PATH:/usr/sbin; cd "$0"
            truncate -s 8M disk.img blank.img
            loop=$(losetup --find --show --partscan disk.img)
            trap 'umount -q mounted || true; losetup --detach $loop' EXIT
            addpart $loop 1 2048 8192
            mknod part b $(tr : ' ' </sys/class/block/${loop#/dev/}p1/dev)
            mkfs.ext2 -q part
            copy() { if "$program" recover copy-disk "$@" --overwrite --yes 2>&1; then exit 1; fi; }
            program=$1
            copy "$PWD/part" $loop
            mkdir mounted; mount part mounted
            copy "$PWD/part" "$PWD/blank.img"
            copy "$PWD/blank.img" $loop
            """;

        var output = (
            await space.RunAsync(
                "unshare",
                "--mount",
                "sh",
                "-ec",
                Workspace.DropRecoveries + Script,
                space.Root,
                Workspace.Program
            )
        ).Succeeded();

        Assert.Matches(
            @"(?s)is a partition of.*usage\.same-disk.*volume\.in-use.*is in use.*recover\.target-refused",
            output
        );
    }

    [Fact]
    public async Task A_disk_is_copied_only_to_a_blank_one_that_is_large_enough()
    {
        using var space = await Workspace.CreateAsync();
        var data = new byte[5 << 20];
        new Random(26).NextBytes(data);
        await File.WriteAllBytesAsync(space["source"], data);
        await File.WriteAllBytesAsync(space["small"], new byte[4 << 20]);
        await File.WriteAllBytesAsync(space["target"], new byte[6 << 20]);

        (await CopyAsync("small", "--overwrite")).FailedWith("too small");
        (await CopyAsync("source", "--overwrite")).FailedWith("usage.same-disk");
        var output = (await CopyAsync("target")).Succeeded();
        (await CopyAsync("target")).FailedWith("holds other data");

        Assert.Contains(Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(data)), output);
        Assert.True(
            (await File.ReadAllBytesAsync(space["target"])).AsSpan().SequenceEqual([.. data, .. new byte[1 << 20]])
        );

        Task<ProcessResult> CopyAsync(string target, params string[] options) =>
            space.HoldfastAsync(["recover", "copy-disk", space["source"], space[target], .. options]);
    }
}
