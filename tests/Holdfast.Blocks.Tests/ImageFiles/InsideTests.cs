using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Testing;

namespace Holdfast.Blocks.Tests.ImageFiles;

[Tier(Tier.Integration), Area(Area.Instant)]
[Slow]
public sealed class InsideTests
{
    // A GPT disk with ext4, XFS and LVM, copied while a synced file is only in the journals.
    internal const string CreateDirtyDisk = $"""
        truncate -s 340M live; printf 'label: gpt\n1M,16M\n17M,310M\n327M,1M\n' | sfdisk -q live
        mkfs.ext4 -q -E offset=1048576 live 16M; mkfs.xfs -q -d file,name=xfs,size=310m
        dd if=xfs of=live bs=1M seek=17 conv=notrunc,sparse status=none
        printf LABELONE | dd of=live bs=512 seek=$((327 * 2048 + 1)) conv=notrunc status=none
        mkdir p1 p2; unshare --mount sh -ec '{Workspace.DropRecoveries}
          mount -o loop,offset=1M,sizelimit=16M live p1; mount -o loop,offset=17M,sizelimit=310M live p2
          for p in p1 p2; do echo journal > $p/file; ln -s /etc $p/host; sync $p/file $p; done; cp live disk'
        $1 backup --image "$PWD/disk"
        """;

    [RootFact]
    public async Task Files_inside_an_image_are_listed_dumped_and_restored_like_those_of_a_snapshot()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            MountTests.CreateFiles
                + $"""
                mkfs.ext4 -q disk 32M -I 256; mkdir fs
                unshare --mount sh -ec '{Workspace.DropRecoveries}mount disk fs; cp -a data fs; umount fs'
                $1 backup --image "$PWD/disk"; $1 backup data --tag files
                """
        );
        var image = (await workspace.SnapshotsAsync())[0].Id;

        await workspace.ShellAsync(
            MountTests.Same
                + $"""
                diff <($1 ls latest /data --recursive --json) <($1 ls {image} /data --recursive --json --inside)
                $1 dump {image} /data/large --inside | cmp - data/large
                cmp <($1 dump latest /data) <($1 dump {image} /data --inside)
                $1 restore {image} --inside --target all --verify; same data all/data
                $1 restore {image}:/data --inside --target some --include one; test "$(ls some)" = one
                echo edited > some/one
                """
        );

        (await workspace.TryShellAsync($"$1 restore {image}:/data --inside -t some --no-overwrite")).FailedWith(
            "restore.would-overwrite"
        );
        Assert.Equal("edited\n", File.ReadAllText(workspace["some/one"]));
        (await workspace.TryShellAsync($"$1 restore {image} --inside -t some --delete")).FailedWith("--delete cannot");
        (await workspace.TryShellAsync("$1 ls latest --inside")).FailedWith("inside.not-an-image");
    }

    [RootFact]
    public async Task Journals_are_replayed_and_symlinks_never_reach_the_host()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(CreateDirtyDisk);
        var mount = await workspace.MountAsync("--snapshot", "latest", "--inside", "--state", workspace["state"]);

        Assert.Equal("p1\np2\njournal\njournal", await workspace.ShellAsync("ls mnt; cat mnt/*/file"));
        await mount.WaitForOutputAsync("Partition p3 is left out: it holds an LVM physical volume");
        (await workspace.TryShellAsync("cat mnt/p1/host/passwd")).FailedWith("Too many levels of symbolic links");
        (await workspace.TryShellAsync("touch mnt/p2/file")).FailedWith("Read-only file system");
        (await workspace.TryShellAsync("setpriv --reuid 65534 ls mnt")).FailedWith("Permission denied");
        (await workspace.TryShellAsync("$1 dump latest /p2/host/passwd --inside")).FailedWith("snapshot.path-missing");
        (await workspace.TryShellAsync("$1 ls latest /p3 --inside")).FailedWith("inside.unsupported");

        (await mount.StopAsync()).Succeeded();
        Assert.Empty(workspace.Mounts());
    }

    [RootFact]
    public async Task A_damaged_inode_or_partition_costs_only_itself()
    {
        using var workspace = await Workspace.CreateAsync();

        await DamagedImage.AssertOnlyTheDamageIsLostAsync(workspace);

        (await workspace.TryShellAsync("$1 ls latest --inside --luks-key-file disk.key")).FailedWith(
            "inside.key-unreadable"
        );
        (await workspace.TryShellAsync("$1 ls latest --inside --luks-key-file tree/home/a")).FailedWith(
            "inside.needs-helper"
        );
    }

    [RootFact]
    public async Task Without_qemu_the_host_mounts_the_image_only_on_request()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """mkdir data; echo a > data/a; mkfs.ext4 -q -d data disk 16M; $1 backup --image "$PWD/disk" """
        );
        workspace.Variables["HOLDFAST_HOST_MOUNT"] = "";
        workspace.Variables["LIBGUESTFS_HV"] = workspace["no-qemu"];

        var (unasked, asked) = (
            await workspace.TryShellAsync("$1 dump latest /a --inside"),
            await workspace.TryShellAsync("$1 dump latest /a --inside --host-mount")
        );

        unasked.FailedWith("inside.needs-helper");
        Assert.Matches(@"(?s)qemu is not installed.*--host-mount", unasked.Errors);
        Assert.Equal(("", "a\n", ""), (unasked.Output, asked.Succeeded(), asked.Errors));
    }

    [RootFact]
    public async Task A_host_mount_that_others_could_read_is_refused()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """mkdir data; echo a > data/a; mkfs.ext4 -q -d data disk 16M; $1 backup --image "$PWD/disk" """
        );

        var open = await workspace.TryShellAsync("mkdir mnt; timeout 60 $1 mount mnt --snapshot latest --inside");

        open.FailedWith("usage.mount-not-private");
        Assert.Empty(workspace.Mounts());
    }

    [RootFact]
    public async Task Nothing_is_left_after_SIGKILL()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(CreateDirtyDisk);
        string[] options = ["--snapshot", "latest", "--inside", "--state", workspace["state"]];

        // With its helper, so that nobody can unmount.
        var first = await workspace.MountAsync(options);
        await workspace.ShellAsync($"helper=$(pgrep -P {first.Id}); kill -STOP {first.Id}; kill -KILL $helper");
        await first.KillAsync();
        var second = await workspace.MountAsync(options);
        await second.WaitForOutputAsync("Removed the dead mount");
        var loops = workspace.Mounts().Select(line => line.Split(' ')[0]).Where(device => device.StartsWith('/'));
        var files = loops.Select(loop => $"/sys/block/{Path.GetFileName(loop)}/diskseq").ToList();
        var before = files.Select(File.ReadAllText).ToList();
        await second.KillAsync();

        // The helper shares its parent's standard error, so this also waits for its exit.
        await second.WaitForExitAsync();
        Assert.Empty(workspace.Mounts());
        Assert.Equal(2, files.Count);
        await Wait.UntilAsync(() => !files.Select(File.ReadAllText).Intersect(before).Any(), "free loop devices");
    }

    [RootFact]
    public async Task A_damaged_file_fails_alone_and_leaves_its_target_unchanged()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """
            mkdir data out; head -c 1M /dev/zero | tr '\0' x > data/bad; echo good > data/good; echo mine > out/bad
            mkfs.ext4 -q -d data disk 16M; $1 backup --image "$PWD/disk"
            """
        );
        await MountTests.DamageAsync(workspace, [.. Enumerable.Repeat((byte)'x', 64 << 10)]);

        var restore = await workspace.TryShellAsync("$1 restore latest --inside --target out");

        restore.FailedWith("restore.incomplete");
        restore.FailedWith("recovery.data-damaged");
        Assert.Equal("mine\ngood", await workspace.ShellAsync("cat out/bad out/good"));
        (await workspace.TryShellAsync("$1 dump latest /bad --inside")).FailedWith("inside.unreadable");
    }

    [RootFact]
    public async Task A_restore_job_restores_files_from_inside_an_image()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            $"""
            mkdir data; echo a > data/a; echo b > data/b; echo {Workspace.Password} > password
            mkfs.ext4 -q -d data disk 16M; $1 backup --image "$PWD/disk"
            """
        );
        var job = new RestoreJob(new(workspace.Vault, workspace["password"]), workspace["out"], "latest", ["/a"], false)
        {
            Inside = true,
        };
        var assignment = new WorkerAssignment
        {
            Job = "restore",
            Run = "1",
            Due = default,
            Attempt = 1,
            Epoch = "1",
            Node = "a",
            Properties = job.Write().Properties.ToImmutableSortedDictionary(),
        };
        File.WriteAllLines(
            workspace["input"],
            [
                JsonSerializer.Serialize(assignment, WorkerJson.Default.WorkerAssignment),
                JsonSerializer.Serialize(new(null, true, Checkpoint: 1), WorkerJson.Default.WorkerAnswer),
            ]
        );

        // The script is the agent: it assigns the job and confirms its checkpoint.
        await workspace.ShellAsync(
            """
            coproc $1 worker restore; worker=$COPROC_PID; exec 3<&${COPROC[0]} 4>&${COPROC[1]}; head -1 input >&4
            while read -r line <&3; do echo "$line"; [[ $line != *checkpoint* ]] || tail -1 input >&4; done
            wait $worker
            """
        );

        Assert.Equal("a\na", await workspace.ShellAsync("ls out; cat out/a"));
    }
}
