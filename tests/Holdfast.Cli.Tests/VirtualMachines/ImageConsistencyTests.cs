using Holdfast.Linux.Qemu;

namespace Holdfast.Cli.Tests.VirtualMachines;

/// <summary>In memory, where there are no reflinks. A time in the future stands for a file that is being written.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class ImageConsistencyTests
{
    [Fact]
    public async Task A_file_that_is_being_written_is_live_and_is_refused_if_qemu_has_it()
    {
        using var scratch = await ScratchVault.MakeAsync("/dev/shm");
        var image = scratch.Write("disk.raw", new string('x', 4096));
        File.SetLastWriteTimeUtc(image, new(2100, 1, 1));

        var live = await scratch.RunAsync("backup", "--image", image);
        using var qemu = TestProcess.Start("qemu-io", "-f", "raw", "-c", "sleep 600000", image);
        await Wait.UntilAsync(() => QemuImageLock.IsHeld(image));
        var refused = await scratch.RunAsync("backup", "--image", image);
        File.SetLastWriteTimeUtc(image, new(2020, 1, 1));
        var idle = await scratch.RunAsync("backup", "--image", image);

        Assert.Equal((0, 4, 4), (live.Exit, refused.Exit, idle.Exit));
        Assert.Contains("is open for writing", idle.Error, StringComparison.Ordinal);
        Assert.Contains("A running virtual machine writes", refused.Error, StringComparison.Ordinal);
        Assert.Matches("consistency=live.*consistency=crash", scratch.Restic("snapshots", "--json"));
    }
}
