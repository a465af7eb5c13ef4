using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Exports;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Protection.Images;
using Microsoft.Win32.SafeHandles;
using static Holdfast.Blocks.Tests.Disks.DiskWorld;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class ExportTests
{
    [Theory]
    [InlineData("raw")]
    [InlineData("qcow2")]
    [InlineData("vhdx")]
    [InlineData("vmdk")]
    public async Task An_export_is_equal_sparse_and_private(string format)
    {
        await using var world = await CreateAsync((32 * MiB) + 100);
        var target = world.Space[$"a,b: c.{format}"];

        var result = await ExportAsync(world, new(format, target, Overwrite: false));

        (
            await world.Space.RunAsync("qemu-img", "compare", "-f", "raw", "-F", format, world.Space["image"], target)
        ).Succeeded();
        Assert.InRange(result.AllocatedBytes, MiB, 12 * MiB);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(target));
        Assert.Empty(Directory.GetDirectories(world.Space.Root, ".holdfast-export-*"));
        if (format == "raw")
            world.AssertContent(await File.ReadAllBytesAsync(target));
        if (format == "vmdk")
            Assert.Contains("SPARSE \"a,b: c.vmdk\"", await File.ReadAllTextAsync(target));
    }

    [Fact]
    public async Task The_command_replaces_a_file_only_with_overwrite()
    {
        await using var world = await CreateAsync();
        var target = world.Space["disk.raw"];
        await File.WriteAllTextAsync(target, "mine");
        string[] export = ["export", "latest", "--format", "raw", "--target", target];

        (await world.Space.HoldfastAsync(export)).FailedWith("export.target-exists");
        Assert.Equal("mine", await File.ReadAllTextAsync(target));

        var output = (await world.Space.HoldfastAsync([.. export, "--overwrite", "--json"])).Succeeded();
        Assert.Contains(world.Snapshot.Id, output);
        world.AssertContent(await File.ReadAllBytesAsync(target));
    }

    [Fact]
    public async Task A_file_that_appears_meanwhile_a_second_export_and_a_link_are_refused()
    {
        await using var world = await CreateAsync(2 * MiB);
        var request = new ExportRequest("raw", world.Space["disk.raw"], Overwrite: false);
        var link = File.CreateSymbolicLink(world.Space["link"], "image").FullName;

        await FailsAsync("export.target-exists", () =>
            ExportAsync(world, request with { BeforePublish = InterfereAsync })
        );
        await FailsAsync("export.invalid-target", () => ExportAsync(world, new("raw", link, Overwrite: true)));

        Assert.Equal("mine", await File.ReadAllTextAsync(request.Target));

        async Task InterfereAsync()
        {
            await FailsAsync("export.running", () => ExportAsync(world, request));
            await File.WriteAllTextAsync(request.Target, "mine");
        }
    }

    [Fact]
    public async Task A_served_image_and_the_target_of_a_mirror_get_no_second_writer()
    {
        await using var world = await CreateAsync(2 * MiB);
        var (image, mirrored) = (world.Space["image"], world.Space["mirrored"]);
        await using var disk = await world.OpenAsync();
        await disk.StartMirrorAsync(mirrored, overwrite: false, default);
        SafeFileHandle? served = null;
        var request = new ExportRequest("raw", image, Overwrite: true)
        {
            BeforePublish = () => Task.FromResult(served = ImageFileLock.Open(image).File),
        };

        await FailsAsync("image.in-use", () => ExportAsync(world, request));

        using (served)
        {
            foreach (var path in (string[])[image, mirrored])
            {
                await FailsAsync("image.in-use", () => ExportAsync(world, new("raw", path, Overwrite: true)));
                await FailsAsync("image.in-use", () => Task.FromResult(ImageFileLock.Open(path)));
                await FailsAsync("volume.in-use", () => Task.FromResult(VolumeTarget.Open(path, MiB)));
                Assert.Equal(2 * MiB, new FileInfo(path).Length);
            }
        }
    }

    [Fact]
    public async Task A_damaged_pack_fails_the_export_and_keeps_the_old_file()
    {
        await using var world = await CreateAsync(2 * MiB);
        world.DamagePack();
        var target = world.Space["disk.qcow2"];
        await File.WriteAllTextAsync(target, "old");

        await FailsAsync("blob.damaged", () => ExportAsync(world, new("qcow2", target, Overwrite: true)));

        Assert.Equal("old", await File.ReadAllTextAsync(target));
        Assert.Empty(Directory.GetDirectories(world.Space.Root, ".holdfast-export-*"));
    }

    [Fact]
    public async Task A_killed_export_leaves_no_process_and_no_file_and_the_next_cleans_up()
    {
        await using var world = await CreateAsync(2 * MiB);
        var (space, request) = (world.Space, new ExportRequest("raw", world.Space["disk.raw"], Overwrite: false));
        await File.WriteAllTextAsync(space["qemu-img"], $"#!/bin/sh\nln -s $$ {space["pid"]}\nexec sleep 600\n");
        File.SetUnixFileMode(space["qemu-img"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        space.Variables["PATH"] = $"{space.Root}:/usr/bin:/bin";
        var export = space.StartHoldfast("export", "latest", "--format", "raw", "--target", request.Target);
        await Wait.UntilAsync(() => new FileInfo(space["pid"]).LinkTarget is not null, "qemu-img to start");

        await export.KillAsync();

        var program = $"/proc/{new FileInfo(space["pid"]).LinkTarget}/exe";
        await Wait.UntilAsync(() => new FileInfo(program).LinkTarget is null, "qemu-img to die");
        Assert.False(File.Exists(request.Target));
        await ExportAsync(world, request);
        Assert.Empty(Directory.GetDirectories(space.Root, ".holdfast-export-*"));
    }

    private static Task<ExportResult> ExportAsync(DiskWorld world, ExportRequest request) =>
        ImageExport.RunAsync(world.Vault, world.Snapshot, request, TimeProvider.System, default);
}
