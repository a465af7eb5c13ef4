using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Protection.Images;
using static Holdfast.Blocks.Tests.Disks.DiskWorld;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class MirrorTests
{
    [Fact]
    public async Task A_disk_moves_to_its_mirror_while_written_and_never_returns_to_the_overlay()
    {
        await using var world = await CreateAsync();
        var target = world.Space["tar,get"];
        await using (var disk = await world.OpenAsync())
        {
            using var stop = new CancellationTokenSource();
            var writing = Task.Run(() => world.WriteUntilAsync(disk, stop.Token));
            await disk.StartMirrorAsync(target, overwrite: false, default);
            await ReadyAsync(disk);
            await disk.FinishMirrorAsync(default);
            await stop.CancelAsync();
            await writing;
            await world.WriteAsync(disk, 0, 512, 1);
            await disk.FlushAsync(default);
            await KillDaemonAsync(disk);
        }

        Assert.Equal(0, OverlayFiles.ChangedBytesIn(world.Overlays));
        await using (var reopened = await world.OpenAsync())
            await world.AssertContentAsync(reopened);
        world.AssertContent(await File.ReadAllBytesAsync(target));
        File.Move(target, target + ".old");
        await FailsAsync("overlay.moved", world.OpenAsync);
        await File.WriteAllBytesAsync(target, new byte[8 * MiB]);
        await FailsAsync("overlay.moved", world.OpenAsync);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(16)]
    public async Task A_kill_while_a_mirror_is_finished_loses_no_flushed_write(int delayMilliseconds)
    {
        await using var world = await CreateAsync();
        var target = world.Space["target"];
        string storage;
        await using (var disk = await world.OpenAsync())
        {
            await disk.StartMirrorAsync(target, overwrite: false, default);
            await ReadyAsync(disk);
            await world.WriteAsync(disk, 5 * MiB, 4096, 4);
            await disk.FlushAsync(default);

            var finishing = Record.ExceptionAsync(() => disk.FinishMirrorAsync(default));
            await Task.Delay(TimeSpan.FromMilliseconds(delayMilliseconds), TimeProvider.System);
            await KillDaemonAsync(disk);
            var error = await finishing.WaitAsync(Wait.Limit);
            storage = error is null ? target : Path.Join(world.Overlays, "disk-0.qcow2");
        }

        await using var reopened = await world.OpenAsync();
        Assert.Equal(storage, reopened.StoragePath);
        await world.AssertContentAsync(reopened);
    }

    [Fact]
    public async Task A_new_file_is_padded_so_that_qemu_can_write_it_on_a_shared_volume()
    {
        await using var world = await CreateAsync((2 * MiB) + 512);
        await using var disk = await world.OpenAsync();

        await disk.StartMirrorAsync(world.Space["target"], overwrite: false, default);
        await ReadyAsync(disk);
        await disk.FinishMirrorAsync(default);

        await world.AssertContentAsync(disk);
        Assert.Equal((2 * MiB) + 4096, new FileInfo(world.Space["target"]).Length);
    }

    [Fact]
    public async Task An_interrupted_mirror_restarts_but_not_onto_another_file()
    {
        await using var world = await CreateAsync();
        var target = world.Space["target"];
        await using (var disk = await world.OpenAsync())
        {
            await disk.StartMirrorAsync(target, overwrite: false, default);
            await world.WriteAsync(disk, 5 * MiB, 4096, 4);
            await disk.FlushAsync(default);
            await KillDaemonAsync(disk);
        }

        await using (var disk = await world.OpenAsync())
            await ReadyAsync(disk);
        world.AssertContent(await File.ReadAllBytesAsync(target));

        File.Move(target, target + ".old");
        await File.WriteAllBytesAsync(target, new byte[8 * MiB]);
        await using var reopened = await world.OpenAsync();
        Assert.Null(reopened.Mirror);
        Assert.Equal("mirror.failed", Assert.Single(world.Problems.Current).Code);
        await world.AssertContentAsync(reopened);
    }

    [Fact]
    public async Task Unsuitable_targets_are_refused_and_unchanged()
    {
        await using var world = await CreateAsync();
        await using var disk = await world.OpenAsync();
        var (small, used) = (world.Space["small"], world.Space["used"]);
        await File.WriteAllTextAsync(small, "data");
        var data = Enumerable.Repeat((byte)6, 9 * MiB).ToArray();
        await File.WriteAllBytesAsync(used, data);

        await FailsAsync("mirror.target-too-small", () => disk.StartMirrorAsync(small, true, default));
        await FailsAsync("mirror.target-not-empty", () => disk.StartMirrorAsync(used, false, default));
        await using (File.OpenRead(used))
            await FailsAsync("mirror.target-in-use", () => disk.StartMirrorAsync(used, true, default));
        foreach (var path in (string[])["relative", world.Space.Root, Path.Join(world.Overlays, "copy")])
            await FailsAsync("mirror.target-unusable", () => disk.StartMirrorAsync(path, true, default));
        await FailsAsync("mirror.not-running", () => disk.FinishMirrorAsync(default));
        Assert.True(Enumerable.SequenceEqual(data, await File.ReadAllBytesAsync(used)));

        await disk.StartMirrorAsync(used, overwrite: true, default);
        await ReadyAsync(disk);
        await FailsAsync("overlay.busy", () => disk.StartMirrorAsync(world.Space["second"], false, default));
        await disk.CancelMirrorAsync(default);
        world.AssertContent((await File.ReadAllBytesAsync(used)).AsSpan(0, 8 * MiB));
        Assert.False(File.Exists(Path.Join(world.Overlays, "disk-0.mirror.json")));
    }

    [Fact]
    public async Task A_failed_copy_is_a_problem_and_cannot_be_finished()
    {
        await using var world = await CreateAsync();
        world.DamagePack();
        await using var disk = await world.OpenAsync();

        await disk.StartMirrorAsync(world.Space["target"], overwrite: false, default);

        await Wait.UntilAsync(() => world.Problems.Current.Any(one => one.Code == "mirror.failed"), "the failure");
        await FailsAsync("mirror.not-running", () => disk.FinishMirrorAsync(default));
        await world.WriteAsync(disk, 4 * MiB, 512, 1);
        Assert.Equal(1 << 16, disk.ChangedBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_overlay_of_a_moved_disk_is_current_until_the_first_write(bool writes)
    {
        await using var world = await CreateAsync();
        var data = Directory.CreateDirectory(world.Space["state/recovery-data"]).FullName;
        var moved = new MovedDisk(world.Space["state"], 0);
        await using (var disk = await OpenAsync())
        {
            await world.WriteAsync(disk, 5 * MiB, 4096, 4);
            await disk.StartMirrorAsync(world.Space["target"], overwrite: false, default);
            await ReadyAsync(disk);
            await disk.FinishMirrorAsync(default);
        }

        await using (var disk = await OpenAsync())
        {
            if (writes)
                await disk.WriteAsync(0, new byte[512], default);
        }

        Assert.Equal(!writes, moved.IsOverlayCurrent);
        moved.RequireSoundTarget();
        File.Delete(world.Space["target"]);
        Assert.Equal("mirror.target-unusable", Assert.Throws<HoldfastException>(moved.RequireSoundTarget).Code);
        moved.ReturnToOverlay();
        await using var returned = await OpenAsync();
        Assert.True(returned.HasOverlay);
        await world.AssertContentAsync(returned);

        Task<OverlayDisk> OpenAsync() =>
            OverlayDisk.OpenAsync(
                world.Vault,
                world.Snapshot,
                new(data, 0),
                world.Problems,
                TimeProvider.System,
                default
            );
    }

    [Fact]
    public async Task A_request_that_fails_after_the_move_is_held_against_the_target()
    {
        await using var world = await CreateAsync();
        var files = new OverlayFiles(Directory.CreateDirectory(world.Space["state/recovery-data"]).FullName, 0);
        await using (
            var disk = await OverlayDisk.OpenAsync(
                world.Vault,
                world.Snapshot,
                files,
                world.Problems,
                TimeProvider.System,
                default
            )
        )
        {
            await disk.StartMirrorAsync(world.Space["target"], overwrite: false, default);
            await ReadyAsync(disk);
            await disk.FinishMirrorAsync(default);
            await KillDaemonAsync(disk);
            await Assert.ThrowsAsync<BlockDeviceException>(() => world.WriteAsync(disk, 0, 512, 1));
        }

        var refusal = Assert.Throws<HoldfastException>(new MovedDisk(world.Space["state"], 0).RequireSoundTarget);
        Assert.Equal("mirror.failed", refusal.Code);
    }

    [RootFact, Slow]
    public async Task A_target_that_stalls_ends_the_mirror_and_the_disk_continues()
    {
        await using var world = await CreateAsync();
        var (space, folder) = (world.Space, Directory.CreateDirectory(world.Space["frozen"]).FullName);
        (await space.RunAsync("mkfs.ext4", "-q", space["frozen.img"], "64M")).Succeeded();
        (await space.RunAsync("mount", "-o", "loop", space["frozen.img"], folder)).Succeeded();
        await using var disk = await world.OpenAsync();
        await disk.StartMirrorAsync(Path.Join(folder, "target"), overwrite: false, default);
        await ReadyAsync(disk);
        (await space.RunAsync("fsfreeze", "--freeze", folder)).Succeeded();
        try
        {
            await world.WriteAsync(disk, 5 * MiB, 4096, 4).WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System);
            await Wait.UntilAsync(() => disk.Mirror is null, "the end of the mirror");

            Assert.Contains("did not respond", Assert.Single(world.Problems.Current).Message, StringComparison.Ordinal);
            await world.WriteAsync(disk, 6 * MiB, 4096, 5);
            await world.AssertContentAsync(disk);
        }
        finally
        {
            (await space.RunAsync("fsfreeze", "--unfreeze", folder)).Succeeded();
        }
    }

    [RootFact]
    public async Task A_device_is_refused_while_claimed_or_formatted_and_is_held_while_in_use()
    {
        await using var world = await CreateAsync();
        var space = world.Space;
        (await space.RunAsync("mkfs.ext4", "-q", space["device"], "16M")).Succeeded();
        var device = (await space.RunAsync("losetup", "--find", "--show", space["device"])).Succeeded().Trim();
        try
        {
            await using (var disk = await world.OpenAsync())
            {
                using (VolumeTarget.Open(device, 0)) // Claims it, as a mount does.
                    await FailsAsync("mirror.target-in-use", () => disk.StartMirrorAsync(device, true, default));
                await FailsAsync("mirror.target-in-use", () => disk.StartMirrorAsync(space["device"], true, default));
                await FailsAsync("mirror.target-not-empty", () => disk.StartMirrorAsync(device, false, default));

                await disk.StartMirrorAsync(device, overwrite: true, default);
                await ReadyAsync(disk);
                await disk.FinishMirrorAsync(default);
                Assert.Equal(
                    "volume.in-use",
                    Assert.Throws<HoldfastException>(() => VolumeTarget.Open(device, 0)).Code
                );
            }

            await using (var reopened = await world.OpenAsync())
                await world.AssertContentAsync(reopened);

            File.Move(space["device"], space["another"]); // A loop device is identified by its file.
            await FailsAsync("overlay.moved", world.OpenAsync);
        }
        finally
        {
            (await space.RunAsync("losetup", "--detach", device)).Succeeded();
        }
    }

    private static Task ReadyAsync(OverlayDisk disk) =>
        Wait.ForDataAsync(
            () => (disk.Mirror ?? throw new InvalidOperationException("No mirror.")).IsReady,
            "the mirror"
        );
}
