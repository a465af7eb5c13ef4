using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Workers.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class TargetDiskTests
{
    private const string Uuid = "0f0e0d0c-0b0a-4908-8706-050403020100";

    [Theory]
    [InlineData("ext4", 16 << 20)]
    [InlineData("xfs", 320 << 20)]
    public async Task A_new_file_system_has_the_volumes_identity_and_only_its_own_order_may_overwrite_it(
        string type,
        long bytes
    )
    {
        using var scratch = await ScratchVault.MakeAsync();
        var image = scratch["disk"];
        scratch.Run("truncate", "-s", $"{bytes}", image);
        var order = new WriteBackOrder("disk", "", "", "", "/srv", image, bytes)
        {
            FileSystem = type,
            Uuid = Uuid,
            Label = "my data",
        };

        await FileSystems.CreateAsync(order, [], new(), null, default);

        var disk = await DiskInspector.InspectAsync(image, default);
        Assert.Equal((type, Uuid, "my data"), (disk.Content, disk.Uuid, disk.Label));
        await VolumeWriter.RequireTargetAsync(order, bytes, default);
        await RefusedAsync(
            "holds other data",
            VolumeWriter.RequireTargetAsync(order with { Uuid = "other" }, 0, default)
        );
        await RefusedAsync(
            "not the planned disk",
            VolumeWriter.RequireTargetAsync(order with { DeviceBytes = 1 }, 0, default)
        );
        await RefusedAsync(
            "not the planned disk",
            VolumeWriter.RequireTargetAsync(order with { Wwid = "w1" }, 0, default)
        );
    }

    [Fact]
    public async Task Only_a_blank_disk_of_sufficient_size_needs_no_permission()
    {
        using var scratch = await ScratchVault.MakeAsync();
        var (blank, raw) = (scratch.Write("blank", new('\0', 4096)), scratch.Write("raw", new('x', 4096)));

        await new TargetDiskCheck(4096).RequireAsync(blank, default);
        await new TargetDiskCheck(4096) { Overwrite = true }.RequireAsync(raw, default);
        await RefusedAsync("holds other data", new TargetDiskCheck(4096).RequireAsync(raw, default));
        await RefusedAsync("too small", new TargetDiskCheck(4097) { Overwrite = true }.RequireAsync(blank, default));
        Assert.Contains(
            "in use",
            Assert.Single(
                new TargetDiskCheck(0) { Overwrite = true }.Problems(new("/dev/sdb", 1) { UsedBy = "mounted on /srv" })
            )
        );
    }

    private static async Task RefusedAsync(string reason, Task check) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<HoldfastException>(() => check)).Message);
}
