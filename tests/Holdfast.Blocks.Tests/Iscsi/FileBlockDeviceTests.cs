using Holdfast.Blocks.Devices;
using Holdfast.Blocks.State;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class FileBlockDeviceTests
{
    private readonly ProblemLog _problems = new(TimeProvider.System, _ => { });

    [RootFact]
    public Task After_a_failed_flush_no_later_flush_succeeds() =>
        WithLoopDeviceAsync(
            async (_, path) =>
            {
                await using var device = FileBlockDevice.Open(path, _problems, TimeProvider.System);
                await device.WriteAsync(0, new byte[4 << 20], default);

                await Assert.ThrowsAsync<BlockDeviceException>(() => device.FlushAsync(default).AsTask());
                await Assert.ThrowsAsync<BlockDeviceException>(() => device.FlushAsync(default).AsTask());

                Assert.Equal("image.io-error", Assert.Single(_problems.Current).Code);
            }
        );

    [RootFact]
    public Task A_mounted_device_is_refused() =>
        WithLoopDeviceAsync(
            async (workspace, path) =>
            {
                Directory.CreateDirectory(workspace["mounted"]);
                (await workspace.RunAsync("mkfs.ext4", "-q", "-O", "^has_journal", path)).Succeeded();
                (await workspace.RunAsync("mount", path, workspace["mounted"])).Succeeded();

                var error = Assert.Throws<HoldfastException>(() =>
                    FileBlockDevice.Open(path, _problems, TimeProvider.System)
                );

                Assert.Equal("image.in-use", error.Code);
            }
        );

    /// <summary>Runs a test on a device of 8 MiB that can store only 2 MiB.</summary>
    private static async Task WithLoopDeviceAsync(Func<Workspace, string, Task> test)
    {
        using var workspace = await Workspace.CreateAsync();
        Directory.CreateDirectory(workspace["small"]);
        (await workspace.RunAsync("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", workspace["small"])).Succeeded();
        var image = ServedTarget.CreateImage(workspace, "small/image", 8 << 20);
        var device = (await workspace.RunAsync("losetup", "--find", "--show", image)).Succeeded().Trim();
        try
        {
            await test(workspace, device);
        }
        finally
        {
            (await workspace.RunAsync("losetup", "--detach", device)).Succeeded();
        }
    }
}
