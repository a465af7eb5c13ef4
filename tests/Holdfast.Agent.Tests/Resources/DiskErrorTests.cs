using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Tests.Resources;

/// <summary>Has the kernel raise real errors in file systems on loop devices.</summary>
[Collection(MountsAlone.Name)]
[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class DiskErrorTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [RootTheory]
    [InlineData("when-dirty")]
    [InlineData("never")]
    public async Task A_disk_that_refuses_writes_after_an_error_fails_until_it_is_mounted_again(string fsck)
    {
        await using var disk = await DiskImage.CreateAsync();
        await using var leash = new FakeLeash { IsReal = true };
        var resource = Create(disk, leash, $"fsck: {fsck}");
        await resource.OnlineAsync(None);

        await RaiseErrorAsync(disk);

        Assert.Throws<IOException>(() => Write(disk));
        Assert.Contains("read-only", await resource.CheckAsync(None), StringComparison.Ordinal);

        await resource.OfflineAsync(None);
        await resource.OnlineAsync(None);

        Write(disk);
        Assert.Null(await resource.CheckAsync(None));
    }

    [RootFact]
    public async Task A_disk_that_continues_after_an_error_stays_online()
    {
        await using var disk = await DiskImage.CreateAsync();
        await using var leash = new FakeLeash { IsReal = true };
        var resource = Create(disk, leash, "options: errors=continue");
        await resource.OnlineAsync(None);

        await RaiseErrorAsync(disk);
        await Wait.UntilAsync(() => File.ReadAllText(KernelFile(disk, "errors_count")).Trim() == "1");

        Write(disk);
        Assert.Null(await resource.CheckAsync(None));
    }

    [RootFact]
    public async Task The_error_is_noticed_on_a_kernel_whose_mount_table_does_not_show_it()
    {
        await using var disk = await DiskImage.CreateAsync();
        await using var leash = new FakeLeash { IsReal = true };
        await Create(disk, leash, "fsck: never").OnlineAsync(None);
        var healthy = MountTable.At(disk.Target)!;
        var watch = new FileSystemErrorWatch(healthy, "errors=remount-ro");
        Assert.False(watch.RefusesWrites(healthy));

        await RaiseErrorAsync(disk);

        Assert.True(watch.RefusesWrites(healthy));
    }

    [Theory]
    [InlineData("rw,errors=remount-ro", false)]
    [InlineData("rw,errors=remount-ro,emergency_ro", true)]
    [InlineData("rw,errors=remount-ro,shutdown", true)]
    public void An_error_from_before_an_adoption_is_noticed_by_its_mount_option(string options, bool refuses)
    {
        var mount = new MountedFileSystem("1", "0:0", "/srv", "ext4", "/dev/sda", false, false) { Options = options };

        Assert.Equal(refuses, new FileSystemErrorWatch(mount, "errors=remount-ro").RefusesWrites(mount));
    }

    [RootFact]
    public async Task An_xfs_that_the_kernel_has_shut_down_fails()
    {
        await using var disk = await DiskImage.CreateAsync();
        await DiskImage.RequireAsync("truncate", "--size", "300M", disk.Image); // The smallest XFS.
        await DiskImage.RequireAsync("losetup", "--set-capacity", disk.Device);
        await DiskImage.RequireAsync("mkfs.xfs", "-q", "-f", disk.Device);
        await using var leash = new FakeLeash { IsReal = true };
        var resource = Create(disk, leash, "fsck: never");
        await resource.OnlineAsync(None);
        Assert.Null(await resource.CheckAsync(None));

        await DiskImage.RequireAsync("xfs_io", "-x", "-c", "shutdown", disk.Target);

        Assert.Contains("the kernel shut", await resource.CheckAsync(None), StringComparison.Ordinal);
    }

    private static IResource Create(DiskImage disk, FakeLeash leash, string property) =>
        TestRole.Create(
            TestRole.Context(
                TestRole.Of($"{{ type: disk, device: '{disk.Device}', target: '{disk.Target}', {property} }}"),
                leash
            )
        );

    private static Task RaiseErrorAsync(DiskImage disk) =>
        File.WriteAllTextAsync(KernelFile(disk, "trigger_fs_error"), "test");

    private static string KernelFile(DiskImage disk, string name) =>
        $"/sys/fs/ext4/{Path.GetFileName(disk.Device)}/{name}";

    private static void Write(DiskImage disk) => File.WriteAllText(Path.Combine(disk.Target, "file"), "text");
}
