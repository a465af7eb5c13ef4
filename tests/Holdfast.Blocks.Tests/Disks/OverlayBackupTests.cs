using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;
using static Holdfast.Blocks.Tests.Disks.DiskWorld;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class OverlayBackupTests
{
    [Fact]
    public async Task A_backup_reads_only_the_changes_and_starts_its_own_chain()
    {
        await using var world = await CreateAsync();
        await using (var earlier = await world.OpenAsync())
            await world.WriteAsync(earlier, 100, 10, 1);
        await using var disk = await world.OpenAsync();
        await world.WriteAsync(disk, 6 * MiB, 10, 2);

        var (snapshot, result) = await BackUpAsync(world, disk);

        Assert.Equal(2 << 16, result.ReadBytes);
        world.AssertContent(await ReadAsync(world, snapshot));
        Assert.Equal("recovery-test", snapshot.Hostname);
        Assert.Empty(snapshot.Tags);
        Assert.Empty(snapshot.Paths.Intersect(world.Snapshot.Paths));
        Assert.Empty(snapshot.Facts.Volumes.Intersect(world.Snapshot.Facts.Volumes));
        Assert.Empty(Directory.GetFiles(world.Overlays, "*.backup.qcow2"));
        Assert.Equal((0, new(snapshot.Id, snapshot.Time)), Assert.Single(OverlayFiles.ListBackupsIn(world.Overlays)));
    }

    [Fact]
    public async Task A_disk_that_was_built_from_files_is_saved_as_an_image_of_its_volume()
    {
        await using var world = await CreateAsync();
        var (files, time) = (new OverlayFiles(world.Overlays, 0), TimeProvider.System);
        var original = world.Snapshot with { Facts = new() { Volumes = ["db/data", "db/log"] } };
        files.LinkBase(world.Space["image"]);
        await using var disk = await OverlayDisk.OpenAsync(
            world.Vault,
            original,
            files,
            world.Problems,
            time,
            default,
            new(SectorSize: 4096)
        );
        await world.WriteAsync(disk, 6 * MiB, 10, 2);

        var chain = new OverlayChain("ab", "test", 0, ContinuesOriginal: true) { Built = new("db/data", "c1", "u") };
        var (snapshot, _) = await new OverlayBackup(world.Vault, time).RunAsync(disk, original, chain, default);

        world.AssertContent(await ReadAsync(world, snapshot));
        Assert.Equal(
            ("db/data", "c1", 4096),
            (Assert.Single(snapshot.Facts.Volumes), snapshot.Facts.Cluster, disk.SectorSize)
        );
        Assert.NotEqual(original.Hostname, snapshot.Hostname);
    }

    [Fact]
    public async Task Writes_during_a_backup_are_not_in_it()
    {
        await using var world = await CreateAsync();
        await using var disk = await world.OpenAsync();
        await world.WriteAsync(disk, 0, 8 * MiB, 1);
        var before = world.Content.ToArray();
        var overwrite = new FirstReport(() => world.WriteAsync(disk, 0, 8 * MiB, 2).GetAwaiter().GetResult());

        var backup = new ImageBackup(world.Vault, world.Vault, new() { Workers = 1, Progress = overwrite });
        var result = await disk.BackUpAsync(backup, mayKeep: true, default);

        var saved = new byte[disk.Length];
        var image = await StoredImage.OpenAsync(world.Vault, result.Tree, default);
        await new ImageReader(image, world.Vault).ReadAsync(0, saved, default);
        Assert.Equal(before.Length, saved.AsSpan().CommonPrefixLength(before));
        Assert.Equal(2, world.Content[0]);
        await world.AssertContentAsync(disk);
    }

    [Fact]
    public async Task A_disk_that_has_moved_is_read_whole()
    {
        await using var world = await CreateAsync();
        await using var disk = await world.OpenAsync();
        await disk.StartMirrorAsync(world.Space["target"], overwrite: false, default);
        await FailsAsync("overlay.busy", () => BackUpAsync(world, disk));
        await Wait.ForDataAsync(() => disk.Mirror!.IsReady, "the mirror");
        await disk.FinishMirrorAsync(default);
        await world.WriteAsync(disk, 6 * MiB, 10, 2);

        var (snapshot, _) = await BackUpAsync(world, disk);

        world.AssertContent(await ReadAsync(world, snapshot));
    }

    private static Task<(Snapshot, ImageBackupResult)> BackUpAsync(DiskWorld world, OverlayDisk disk) =>
        new OverlayBackup(world.Vault, TimeProvider.System).RunAsync(
            disk,
            world.Snapshot,
            new("ab", "test", 0),
            default
        );

    private static async Task<byte[]> ReadAsync(DiskWorld world, Snapshot snapshot)
    {
        await using var vault = await world.Space.OpenVaultAsync();
        var image = await ImageSnapshot.FindAsync(vault, snapshot, default);
        var content = new byte[image!.Info.Length];
        await new ImageReader(image, vault).ReadAsync(0, content, default);
        return content;
    }

    private sealed class FirstReport(Action action) : IProgress<ImageProgress>
    {
        private Action? _action = action;

        public void Report(ImageProgress value) => Interlocked.Exchange(ref _action, null)?.Invoke();
    }
}
