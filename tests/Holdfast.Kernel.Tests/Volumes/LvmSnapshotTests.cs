using Holdfast.Kernel.Tests.Disks;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Kernel.Tests.Volumes;

/// <summary>Snapshots of logical volumes, by LVM and the kernel's device-mapper as they are.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Backup)]
public sealed class LvmSnapshotTests(VirtualMachine machine)
{
    [MachineFact]
    public Task A_snapshot_of_a_logical_volume_stays_as_it_was_and_goes_when_it_is_given_up() => machine.RunAsync(() => TryAsync("lvcreate -qq -y -L 64M -n data vault"));

    [MachineFact]
    public Task So_does_one_of_a_thin_volume() => machine.RunAsync(() => TryAsync("lvcreate -qq -y --config 'global/thin_check_executable=\"\"' --type thin -V 64M -L 128M -n data --thinpool pool vault"));

    private static async Task TryAsync(string create)
    {
        const string Device = "/dev/vault/data";
        try
        {
            await SharedDisk.ShellAsync($"""
                modprobe -a loop dm-mod dm-snapshot dm-thin-pool
                truncate -s 256M /run/lvm.img
                disk=$(losetup --find --show /run/lvm.img)
                pvcreate -qq $disk
                vgcreate -qq vault $disk
                {create}
                mkfs.ext4 -q {Device}
                mkdir -p /srv/data /srv/then
                mount {Device} /srv/data
                echo before >/srv/data/file
                """);
            var name = new SnapshotName("nightly~1", "42", "data");
            Assert.True(LvmSnapshots.IsLogicalVolume(Device));

            await using (var snapshot = await LvmSnapshots.TakeAsync(Device, name, Timeout.InfiniteTimeSpan, TimeProvider.System, default))
            {
                await SharedDisk.ShellAsync("echo after >/srv/data/file; sync");
                Assert.Equal("before\n", await SharedDisk.ShellAsync($"mount -o ro,noload {snapshot.Path} /srv/then; cat /srv/then/file; umount /srv/then"));
            }

            Assert.DoesNotContain("nightly", await SharedDisk.ShellAsync("lvs --noheadings -o lv_name"), StringComparison.Ordinal);
            Assert.Equal("after\n", await SharedDisk.ShellAsync("cat /srv/data/file"));

            // Of a run that was killed.
            _ = await LvmSnapshots.TakeAsync(Device, name, Timeout.InfiniteTimeSpan, TimeProvider.System, default);
            Assert.Empty(await LvmSnapshots.ReapAsync("another", "43", default));
            Assert.Equal([name.ToString()], await LvmSnapshots.ReapAsync(name.Job, "43", default));
            Assert.DoesNotContain("nightly", await SharedDisk.ShellAsync("lvs --noheadings -o lv_name"), StringComparison.Ordinal);
        }
        finally
        {
            await SharedDisk.ShellAsync("umount /srv/data || true; vgremove -qq -f -y vault || true; losetup -D");
        }
    }
}
