using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Linux.Native;
using static Holdfast.Blocks.Tests.Disks.DiskWorld;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class OverlayTests
{
    [Fact]
    public async Task Writes_and_zeroes_persist_and_are_counted_as_changes()
    {
        await using var world = await CreateAsync();
        await using (var disk = await world.OpenAsync())
        {
            Assert.Equal(0, OverlayFiles.ChangedBytesIn(world.Overlays));
            await world.WriteAsync(disk, 70_000, 513, 7);
            await disk.ZeroAsync(4 << 16, 1 << 16, default);
            world.Content.AsSpan(4 << 16, 1 << 16).Clear();
            await world.AssertContentAsync(disk);
            Assert.Equal(2 << 16, disk.ChangedBytes);
        }

        Assert.Equal(2 << 16, OverlayFiles.ChangedBytesIn(world.Overlays));
        await using var reopened = await world.OpenAsync();
        await world.AssertContentAsync(reopened);
        Assert.Equal(2 << 16, reopened.ChangedBytes);
    }

    [Fact]
    public async Task QEMU_writes_to_the_same_disk_through_its_socket()
    {
        await using var world = await CreateAsync();
        await using var disk = await world.OpenAsync();

        var socket = $"nbd:unix:{disk.NbdSocket}";
        (
            await world.Space.RunAsync("qemu-io", "-f", "raw", "-c", "write -P 9 2M 3M", "-c", "write -z 0 4k", socket)
        ).Succeeded();

        world.Content.AsSpan(2 * MiB, 3 * MiB).Fill(9);
        world.Content.AsSpan(0, 4096).Clear();
        await world.AssertContentAsync(disk);
    }

    [Fact]
    public async Task An_image_that_ends_within_a_sector_is_padded()
    {
        await using var world = await CreateAsync((2 * MiB) + 100);
        await using var disk = await world.OpenAsync();

        var content = await ReadAllAsync(disk);

        world.AssertContent(content.AsSpan(0, (2 * MiB) + 100));
        Assert.Equal(new byte[412], content[((2 * MiB) + 100)..]);
    }

    [Fact]
    public async Task A_damaged_pack_fails_only_the_reads_that_need_it()
    {
        await using var world = await CreateAsync();
        world.DamagePack();
        await using var disk = await world.OpenAsync();

        var error = await Assert.ThrowsAsync<BlockDeviceException>(() => ReadAllAsync(disk));

        Assert.Equal(Errno.InputOutput, error.Errno);
        Assert.Equal("recovery.data-damaged", Assert.Single(world.Problems.Current).Code);
        var tail = new byte[512];
        await disk.ReadAsync(disk.Length - 512, tail, default);
        Assert.Equal(world.Content[^512..], tail);
    }

    [RootFact]
    public async Task A_full_overlay_disk_is_announced_and_a_guest_waits_until_space_is_freed()
    {
        await using var world = await CreateAsync();
        (
            await world.Space.RunAsync(
                "mount",
                "-t",
                "tmpfs",
                "-o",
                "size=12m",
                "none",
                Directory.CreateDirectory(world.Space["small"]).FullName
            )
        ).Succeeded();
        var (small, time) = (world.Space["small"], TimeProvider.System);
        await File.WriteAllBytesAsync(Path.Join(small, "filler"), new byte[11 * MiB]);
        await using var disk = await OverlayDisk.OpenTemporaryAsync(
            world.Vault,
            world.Snapshot,
            small,
            world.Problems,
            time,
            default
        );
        await using var machine = await NbdClient.ConnectAsync(disk.NbdSocket, "", default);
        await Wait.UntilAsync(() => world.Problems.Current is [{ Code: "overlay.space-low" }], "the warning");

        var error = await Assert.ThrowsAsync<BlockDeviceException>(() => world.WriteAsync(disk, MiB, 2 * MiB, 3));
        Assert.Equal(Errno.NoSpace, error.Errno);
        Assert.Contains(world.Problems.Current, problem => problem.Code == "overlay.full");
        var writing = world.WriteAsync(machine, MiB, 2 * MiB, 3);
        await Assert.ThrowsAsync<TimeoutException>(() => writing.WaitAsync(TimeSpan.FromSeconds(1), time));

        File.Delete(Path.Join(small, "filler"));
        await writing;
        await machine.FlushAsync(default);
        await world.AssertContentAsync(machine);
        await Wait.UntilAsync(() => world.Problems.Current.Count == 0, "the problem to be resolved");
        await disk.DisposeAsync();
        Assert.Empty(Directory.GetFileSystemEntries(small));
    }

    [Fact]
    public async Task A_killed_daemon_fails_the_disk_and_loses_no_flushed_write()
    {
        await using var world = await CreateAsync();
        await using (var disk = await world.OpenAsync())
        {
            await world.WriteAsync(disk, 3 * MiB, 4096, 5);
            await disk.FlushAsync(default);

            await KillDaemonAsync(disk);

            Assert.Equal("qemu.exited", (await disk.Failure).Code);
            await Assert.ThrowsAsync<BlockDeviceException>(() => ReadAllAsync(disk));
        }

        await using var reopened = await world.OpenAsync();
        await world.AssertContentAsync(reopened);
    }

    [Theory]
    [InlineData("disk-0.qcow2", null, "overlay.damaged")]
    [InlineData("disk-0.qcow2", "not an overlay", "overlay.damaged")]
    [InlineData("disk-0.json", """{ "version": 1, "image": "another" }""", "overlay.damaged")]
    [InlineData("disk-0.json", """{ "version": 2, "image": "another" }""", "recovery.state-too-new")]
    [InlineData("disk-0.moved.json", "{", "overlay.damaged")]
    public async Task Missing_or_damaged_state_is_refused(string file, string? content, string code)
    {
        await using var world = await CreateAsync(2 * MiB);
        await (await world.OpenAsync()).DisposeAsync();

        File.Delete(Path.Join(world.Overlays, file));
        if (content is not null)
            await File.WriteAllTextAsync(Path.Join(world.Overlays, file), content);

        await FailsAsync(code, world.OpenAsync);
    }

    [Fact]
    public async Task A_snapshot_of_files_is_refused()
    {
        await using var world = await CreateAsync(2 * MiB);
        var files = world.Snapshot with { Facts = new() };

        await FailsAsync("image.not-one", () =>
            OverlayDisk.OpenAsync(
                world.Vault,
                files,
                new(world.Overlays, 0),
                world.Problems,
                TimeProvider.System,
                default
            )
        );
    }
}
