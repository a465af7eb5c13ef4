using Holdfast.Blocks.Tests.Iscsi;
using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class ImageFormatTests
{
    private const string CreateGuest = """
        truncate -s 24M guest; head -c 300K /dev/urandom | dd of=guest conv=notrunc status=none
        head -c 200K /dev/urandom | dd of=guest bs=1M seek=20 conv=notrunc status=none
        same() { qemu-img compare -q -f raw -F "${2:-raw}" guest "$1"; }

        """;

    private const string CreateChain =
        CreateGuest
        + """
            mkdir bases; cp guest bases/base.raw
            qemu-img create -q -f qcow2 -F raw -b base.raw bases/middle.qcow2; qemu-io -c 'write -P 1 1M 64K' bases/middle.qcow2
            qemu-img create -q -f qcow2 -F qcow2 -b bases/middle.qcow2 vm.qcow2; qemu-io -c 'write -P 2 0 4K' vm.qcow2
            qemu-img convert -O raw vm.qcow2 guest

            """;

    [Theory]
    [Slow]
    [InlineData("vm.qcow2", "qcow2 -c")]
    [InlineData("vm.vmdk", "vmdk")]
    [InlineData("vm.VMDK", "vmdk -o subformat=streamOptimized")]
    [InlineData("vm.vhdx", "vhdx")]
    [InlineData("vm.vhd", "vpc -o force_size")]
    [InlineData("vm.vhd", "vpc -o subformat=fixed,force_size")]
    public async Task A_container_is_used_as_the_guests_disk_and_restored_as_it_was(string file, string format)
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            CreateGuest
                + $"""
                qemu-img convert -O {format} guest {file}; $1 backup --image "$PWD/{file}"
                $1 export latest --format raw --target out; cmp guest out; test "$(du -k out | cut -f1)" -lt 20000
                $1 restore latest --target back --verify; cmp {file} back
                """
        );

        var target = await ServedTarget.StartAsync(workspace, "state", "latest");
        await workspace.ShellAsync($"qemu-img compare -q -f raw -F raw guest {target.Url()}");
        await workspace.MountAsync();
        await workspace.ShellAsync($"cmp guest mnt/snapshots/latest/$PWD/{file}");
    }

    [Theory]
    [Slow]
    [InlineData("qcow2")]
    [InlineData("vmdk")]
    public async Task A_truncated_container_is_not_read_as_zeroes(string format)
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            CreateGuest
                + $"""
                qemu-img convert -O {format} guest vm.{format}; truncate -s -128K vm.{format}
                $1 backup --image "$PWD/vm.{format}"
                """
        );

        var export = await workspace.TryShellAsync("$1 export latest --format raw --target out");

        export.FailedWith("truncated before its backup");
        Assert.False(File.Exists(workspace["out"]));
    }

    [Fact]
    public async Task The_content_of_a_raw_disk_never_decides_its_format()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            CreateGuest
                + """
                qemu-img convert -O qcow2 guest vm.img
                $1 backup --image "$PWD/vm.img" 2>&1 | grep 'looks like a qcow2 file'
                $1 export latest --format raw --target bytes 2>&1 | grep -e '--image-format qcow2'; cmp vm.img bytes
                $1 export latest --format vmdk-stream --image-format qcow2 --target esx.vmdk; same esx.vmdk vmdk
                qemu-img info esx.vmdk | grep streamOptimized
                """
        );

        (await workspace.TryShellAsync("$1 export latest --format raw --image-format vhdx -t x")).FailedWith(
            "image.wrong-format"
        );
    }

    [Fact]
    public async Task A_path_inside_an_image_is_not_followed()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """
            echo secret > host-file; truncate -s 1M host-file
            qemu-img create -q -f qcow2 -F raw -b "$PWD/host-file" backed.qcow2
            qemu-img create -q -f qcow2 -o data_file="$PWD/data" external.qcow2 1M
            qemu-img create -q -f vmdk -o subformat=monolithicFlat flat.vmdk 1M
            """
        );

        foreach (
            var (file, code) in ((string, string)[])
                [
                    ("backed.qcow2", "image.backing-file"),
                    ("external.qcow2", "image.incomplete"),
                    ("flat.vmdk", "image.incomplete"),
                ]
        )
        {
            (await workspace.HoldfastAsync("backup", "--image", workspace[file])).FailedWith(code);
            await workspace.BackUpAsync("--image", workspace[file], "--image-format", "raw");
            (
                await workspace.TryShellAsync(
                    $"$1 export latest --format raw --image-format {file.Split('.')[1]} -t out"
                )
            ).FailedWith("image.undecodable");
        }

        Assert.False(File.Exists(workspace["out"]));
    }

    [Fact]
    [Slow]
    public async Task Named_backing_files_are_captured_and_merged_by_a_restore()
    {
        const string Backup = """$1 backup --image "$PWD/vm.qcow2" --backing-file bases/middle.qcow2""";
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(CreateChain);

        (await workspace.TryShellAsync(Backup)).FailedWith("needs the backing file 'base.raw'");
        (await workspace.TryShellAsync($"{Backup} --backing-file bases/base.raw --backing-file guest")).FailedWith(
            "does not belong to it"
        );
        await workspace.ShellAsync(
            $"""
            {Backup} --backing-file bases/base.raw; rm -r bases; chmod 640 vm.qcow2
            $1 vault prune; $1 vault check; restic check
            $1 export latest --format raw --target out; cmp guest out
            $1 restore latest --target "$PWD/vm.qcow2" --yes --verify 2>&1 | grep merged
            qemu-img compare -q -f raw -F qcow2 guest vm.qcow2; test "$(stat -c %a vm.qcow2)" = 640
            """
        );
    }

    [Fact]
    [Slow]
    public async Task Backing_files_that_a_running_qemu_has_open_are_captured()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(CreateChain);
        await workspace
            .Start(
                "sh",
                "-c",
                "cd $0; exec 3<vm.qcow2 4<bases/middle.qcow2 5<bases/base.raw; echo open; exec sleep 600",
                workspace.Root
            )
            .WaitForOutputAsync("open");
        (await workspace.HoldfastAsync("backup", "--image", workspace["vm.qcow2"])).FailedWith("image.backing-file");
        workspace.Start(
            "qemu-nbd",
            "--read-only",
            "--format=qcow2",
            $"--socket={workspace["socket"]}",
            $"--pid-file={workspace["pid"]}",
            workspace["vm.qcow2"]
        );
        await Wait.UntilAsync(() => File.Exists(workspace["pid"]), "qemu-nbd");

        await workspace.ShellAsync(
            """$1 backup --image "$PWD/vm.qcow2"; $1 export latest --format raw -t out; cmp guest out"""
        );
    }

    [Fact]
    [Slow]
    public async Task An_overlay_keeps_its_format_and_sector_size_and_its_backup_is_the_guests_disk()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            CreateGuest + """qemu-img convert -O qcow2 guest vm.img; $1 backup --image "$PWD/vm.img" """
        );
        var first = await ServedTarget.StartAsync(
            workspace,
            "state",
            "latest",
            "--image-format",
            "qcow2",
            "--sector-size",
            "4096",
            "--name",
            "disk"
        );
        await workspace.ShellAsync(
            $"for to in guest {first.Url()}; do qemu-io -f raw -c 'write -P 7 8K 4K' -c 'discard 20M 64K' -c 'write -z 20M 64K' $to; done; $1 recovery stop disk"
        );

        var resumed = await ServedTarget.StartAsync(workspace, "state", "latest", "--name", "disk");

        Assert.Contains("LENGTH IN BYTES:4096", await workspace.ShellAsync($"iscsi-readcapacity16 {resumed.Url()}"));
        await workspace.ShellAsync(
            $"""
            qemu-img compare -q -f raw -F raw guest {resumed.Url()}
            $1 recovery backup disk; $1 export latest --format raw --target out 2>&1 | grep 'sectors of 4096'; cmp guest out
            """
        );
    }

    [RootFact]
    [Slow]
    public async Task The_sector_size_of_a_device_is_recorded()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """
            mkdir data; echo a > data/a; truncate -s 24M disk other; mkfs.ext4 -q -b 4096 -E offset=1048576 -d data disk 16M
            large=$(losetup -b 4096 -f --show disk); small=$(losetup -f --show other); trap 'losetup -d $large $small' EXIT
            printf 'label: dos\n256,4096\n' | sfdisk -q --no-tell-kernel $large; $1 backup --image $large
            test "$($1 dump latest /p1/a --inside)" = a
            $1 restore latest --target $small --yes 2>&1 | grep 'had sectors of 4096 bytes'
            """
        );
    }
}
