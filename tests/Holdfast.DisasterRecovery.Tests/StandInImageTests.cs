using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>Builds real file systems from a file snapshot. Each script gets the image as <c>$0</c>.</summary>
[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class StandInImageTests
{
    private const string Mount = "unshare -m sh -ec 'mount -o loop,$1 $0 /mnt; cat /mnt/file' $0";

    [RootFact]
    public Task Ext4_gets_its_quotas() =>
        AssertAsync(
            "ext4",
            "prjquota",
            "e2fsck -fn $0 >&2; dumpe2fs -h $0 | grep -q '^Project quota inode'; debugfs -R 'cat file' $0"
        );

    [RootFact]
    public Task Xfs_can_be_mounted_on_large_sectors() =>
        AssertAsync("xfs", "sunit=128,swidth=512", $"blkid -p $0 | grep -q 'BLOCK_SIZE=.4096'; {Mount} $1");

    [RootFact]
    public Task Btrfs_gets_its_subvolume() => AssertAsync("btrfs", "subvol=@/data,subvolid=256", $"{Mount} $1");

    [RootFact]
    public async Task Btrfs_is_created_again_with_the_UUID_that_its_device_still_has()
    {
        using var directory = new TempDirectory();
        var order = new WriteBackOrder("data", "", "", "", "/srv", directory["disk"], 320 << 20)
        {
            FileSystem = "btrfs",
            Uuid = $"{Guid.NewGuid()}",
        };
        await using (var disk = File.Create(order.Device))
            disk.SetLength(order.DeviceBytes);
        var device = (await TestProcess.RunAsync("/usr/sbin/losetup", "--find", "--show", order.Device)).Output.Trim();
        try
        {
            for (var round = 0; round < 2; round++)
                await FileSystems.CreateAsync(
                    order with
                    {
                        Device = device,
                    },
                    [],
                    new() { Subvolume = "data" },
                    null,
                    default
                );

            Assert.Equal(order.Uuid, (await DiskInspector.InspectAsync(device, default)).Uuid);
        }
        finally
        {
            await TestProcess.RunAsync("/usr/sbin/losetup", "--detach", device);
        }
    }

    private static async Task AssertAsync(string type, string options, string script)
    {
        using var scratch = await ScratchVault.MakeAsync();
        var source = Directory.CreateDirectory(scratch["data"]).FullName;
        await File.WriteAllTextAsync(Path.Join(source, "file"), "content");
        Assert.Equal(0, (await scratch.RunAsync("backup", source)).Exit);
        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.OpenAsync(new DirectoryBackend(scratch.Vault), password, default);
        await vault.LoadIndexAsync(default);
        var snapshot = Assert.Single(await SnapshotFiles.ListAsync(vault, (_, _) => { }, default));
        var standIn = StoragePlannerTests.StandIn with
        {
            Directory = Directory.CreateDirectory(scratch["volume"]).FullName,
            Volume = new LayoutVolume("db", "data", "/dev/sdb", source) { FileSystem = type, MountOptions = options },
            Bytes = 1 << 30,
        };
        using var context = new DisasterRecoveryContext
        {
            Vault = vault,
            VaultLocation = scratch.Vault,
            Time = TimeProvider.System,
            Say = _ => { },
            Warn = Assert.Fail,
        };

        await new StandInImage(context, standIn).EnsureAsync(snapshot, default);

        var result = await TestProcess.RunAsync("sh", "-ec", script, standIn.BuiltDisk, options);
        Assert.True(result.Output == "content", result.ToString());
    }
}
