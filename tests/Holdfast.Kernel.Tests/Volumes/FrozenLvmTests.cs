using Holdfast.Kernel.Tests.Disks;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Protection.Tests.VolumeSnapshots;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Kernel.Tests.Volumes;

[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Backup)]
public sealed class FrozenLvmTests(VirtualMachine machine)
{
    [MachineFact]
    public Task One_logical_volume_is_an_instant_and_two_are_if_the_kernel_nests_freezes() =>
        machine.RunAsync(async () =>
        {
            try
            {
                await SharedDisk.ShellAsync(
                    """
                    modprobe -a loop dm-mod dm-snapshot ext4
                    truncate -s 128M /run/role.img
                    vgcreate -qq role $(losetup --find --show /run/role.img)
                    for name in data wal; do
                      lvcreate -qq -y -L 20M -n $name role
                      mkfs.ext4 -q /dev/role/$name
                      mkdir -p /srv/$name
                      mount /dev/role/$name /srv/$name
                    done
                    """
                );

                Assert.True(await IsOneInstantAsync("/srv/data"));
                Assert.Equal(
                    Environment.OSVersion.Version >= new Version(6, 8),
                    await IsOneInstantAsync("/srv/data", "/srv/wal")
                );
                Assert.DoesNotContain(
                    "nightly",
                    await SharedDisk.ShellAsync("lvs -o lv_name"),
                    StringComparison.Ordinal
                );
            }
            finally
            {
                await SharedDisk.ShellAsync(
                    "umount /srv/data /srv/wal || true; vgremove -qq -f -y role || true; losetup -D"
                );
            }
        });

    private static async Task<bool> IsOneInstantAsync(params string[] paths)
    {
        using var freezer = new ToolFreezer("/srv/data", "/srv/wal");
        await SharedDisk.ShellAsync("echo before | tee /srv/data/file /srv/wal/file");
        await using var held = await HeldTrees.TakeAsync(
            paths,
            [],
            TreeSource.Auto,
            "nightly",
            "1",
            _ => { },
            TimeProvider.System,
            default,
            new(UsesLvm: true, freezer)
        );
        await SharedDisk.ShellAsync("echo after | tee /srv/data/file /srv/wal/file");
        Assert.All(held.Sources, source => Assert.Equal("before\n", File.ReadAllText($"{source.ReadFrom}/file")));
        return held.IsOneInstant;
    }
}
