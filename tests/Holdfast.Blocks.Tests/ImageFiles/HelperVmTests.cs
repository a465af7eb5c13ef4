using Holdfast.Blocks.Tests.Mounts;

namespace Holdfast.Blocks.Tests.ImageFiles;

[Tier(Tier.Integration), Area(Area.Images)]
[Slow]
public sealed class HelperVmTests
{
    private const string PartitionServer = """
        truncate -s 700M first second; echo 'open sesame' > passphrase; echo wrong > wrong
        printf 'label: gpt\n,1M,21686148-6449-6E6F-744E-656564454649\n,20M,U\n,300M,V\n,40M,R\n,160M\n,8M,S\n' | sfdisk -q first
        printf 'label: dos\n,300M,8e\n,40M,fd\n,20M,7\n' | sfdisk -q second
        head -c 64K /dev/urandom | dd of=first bs=1M seek=1 conv=notrunc status=none
        """;

    private const string InstallServer = """
        fill() { mount "$1" /sysroot; echo "$2" >/sysroot/name; umount /sysroot; }
        mkfs.fat -i 1234ABCD "$a"2; fill "$a"2 fat
        mkfs.exfat -L 'My Stick' "$b"3; fill "$b"3 exfat; mkswap "$a"6
        mdadm --create /dev/md/data --run --level 0 --raid-devices 2 "$a"4 "$b"2
        mkfs.ext4 -q /dev/md/data; fill /dev/md/data raid
        lvm vgcreate sys "$a"3 "$b"1; lvm lvcreate -L 32M -n root sys "$a"3
        lvm lvcreate -L 320M -n big-data sys; mkfs.ext2 -q /dev/sys/big-data; fill /dev/sys/big-data spanning
        lvm lvcreate --config 'global/thin_check_executable=""' -T -L 64M -V 32M -n thin sys/pool
        mkfs.ext4 -q /dev/sys/thin; fill /dev/sys/thin thin; lvm lvcreate -s -n earlier sys/thin
        printf 'open sesame' >/tmp/key
        cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 "$a"5 /tmp/key
        cryptsetup open -d /tmp/key "$a"5 secret; mkfs.btrfs -q /dev/mapper/secret; mount /dev/mapper/secret /sysroot
        btrfs subvolume create /sysroot/@home; echo subvolume >/sysroot/@home/name; umount /sysroot
        mkfs.ext4 -q /dev/sys/root; mount /dev/sys/root /sysroot; cd /sysroot
        mkdir -p etc boot/efi home srv/{raid,data,thin,stick,www} var/backup; echo root >etc/name
        echo "secret UUID=$(cryptsetup luksUUID "$a"5) none" >etc/crypttab
        cat >etc/fstab <<END
        /dev/mapper/sys-root / ext4 defaults 0 1
        UUID=1234-ABCD /boot/efi vfat umask=0077
        /dev/mapper/secret /home btrfs subvol=@home
        /dev/md/data /srv/raid ext4 defaults
        /dev/disk/by-id/dm-uuid-$(dmsetup info -c --noheadings -o uuid sys-big--data) /srv/data ext2 defaults
        /dev/sys/thin /srv/thin ext4 defaults
        LABEL=My\040Stick /srv/stick exfat defaults
        /srv/raid /srv/www none bind
        /dev/vdc1 /var/backup ext4 defaults
        /dev/vda6 none swap sw
        nas:/export /mnt nfs defaults
        END
        cd /; umount /sysroot; sync
        """;

    [RootFact]
    public async Task A_server_with_LVM_RAID_LUKS_and_four_file_systems_on_two_disks_is_read()
    {
        await using var lab = await HelperLab.CreateAsync();
        await lab.ShellAsync(PartitionServer);
        await lab.BuildAsync("--format=raw -a first -a second", InstallServer);
        var first = await lab.Workspace.BackUpAsync("--image", lab.Workspace["first"]);
        var second = await lab.Workspace.BackUpAsync("--image", lab.Workspace["second"]);
        var options = $"--inside --with {second} --luks-key-file wrong --luks-key-file passphrase";

        await lab.ShellAsync($"$1 restore {first} {options} --target all --verify");
        await lab.ShellAsync($"$1 restore {first} {options} --target guest -i /etc/name -i /srv -i /home -i /boot");
        var missing = await lab.TryShellAsync($"$1 restore {first}:/var {options} --target var");
        var alone = await lab.TryShellAsync($"$1 restore {first} --inside --target alone");

        Assert.Equal(
            """
            ./disk2/p3/name:exfat
            ./lvm/sys/big-data/name:spanning
            ./lvm/sys/earlier/name:thin
            ./lvm/sys/root/etc/name:root
            ./lvm/sys/thin/name:thin
            ./md/data/name:raid
            ./p2/name:fat
            ./p5/@home/name:subvolume
            """,
            await NamesAsync(lab, "all")
        );
        Assert.Equal(
            """
            ./boot/efi/name:fat
            ./etc/name:root
            ./home/name:subvolume
            ./srv/data/name:spanning
            ./srv/raid/name:raid
            ./srv/stick/name:exfat
            ./srv/thin/name:thin
            ./srv/www/name:raid
            """,
            await NamesAsync(lab, "guest")
        );
        missing.FailedWith("/backup: It is mounted from /dev/vdc1, which is not in the image");
        alone.FailedWith("restore.incomplete");
        Assert.All(["/lvm/sys/big-data: ", "/p4: It belongs to a RAID", "/p5: It holds a LUKS"], text =>
            alone.FailedWith(text)
        );
        Assert.Equal("root", await lab.ShellAsync("cat alone/lvm/sys/root/etc/name"));
        (await lab.TryShellAsync($"$1 ls {first} --inside --with {first}")).FailedWith("inside.same-disk");
    }

    [RootFact]
    public async Task A_Windows_disk_with_large_sectors_in_a_qcow2_file_is_read_by_its_drive_letters()
    {
        var data = Guid.NewGuid();
        await using var lab = await HelperLab.CreateAsync();
        await File.WriteAllBytesAsync(lab.Workspace["hive"], EmptyHive.Create());
        await lab.ShellAsync(
            $"""
            printf '%s\n' 'add MountedDevices' 'cd MountedDevices' 'setval 1' '\DosDevices\D:' \
              'hex:3:{string.Join(
                ',',
                "DMIO:ID:"u8.ToArray().Concat(data.ToByteArray()).Select(one => $"{one:x2}")
            )}' commit | hivexsh -w hive
            qemu-img create -q -f qcow2 windows.qcow2 128M
            """
        );
        await lab.BuildAsync(
            "--format=qcow2 --blocksize=4096 -a windows.qcow2",
            $"""
            printf 'label: gpt\n,4M,E3C9E316-0B5C-4DB8-817D-F92DF00215AE\n,48M\nsize=48M,uuid={data}\n' | sfdisk -q $a
            udevadm settle; head -c 64K /dev/urandom >"$a"1; mkntfs -qf "$a"2; mkntfs -qf "$a"3
            mkdir /tmp/c /tmp/d; ntfs-3g "$a"2 /tmp/c; ntfs-3g "$a"3 /tmp/d; cd /tmp/c
            mkdir -p Windows/System32/config Users/Anna; echo report >Users/Anna/Größe.txt; echo data >/tmp/d/orders
            echo {Convert.ToBase64String(
                await File.ReadAllBytesAsync(lab.Workspace["hive"])
            )} | base64 -d >Windows/System32/config/SYSTEM
            echo x >packed; setfattr -n system.ntfs_reparse_data -v 0x1700008000000000 packed
            cd /; umount /tmp/c /tmp/d; sync
            """
        );
        await lab.Workspace.BackUpAsync("--image", lab.Workspace["windows.qcow2"]);

        var read = await lab.ShellAsync(
            """
            $1 dump latest C:/Users/Anna/Größe.txt --inside; $1 dump latest 'c:\users\ANNA\größe.txt' --inside
            $1 dump latest D:/orders --inside; $1 dump latest /p3/orders --inside; $1 ls latest / --inside
            $1 restore -q latest:C:/Users --inside --target users; $1 restore -q latest --inside -i c:/users --target picked
            stat -c %a users/Anna/Größe.txt picked/C:/Users/Anna
            """
        );

        Assert.Equal("report\nreport\ndata\ndata\n/p2\n/p3\n600\n700", read);
        (await lab.TryShellAsync("$1 dump latest E:/orders --inside")).FailedWith("no drive that Windows has");
        (await lab.TryShellAsync("$1 restore latest:/p2 --inside --target c")).FailedWith(
            "/packed: It is stored in a way"
        );
    }

    [RootFact]
    public async Task Files_have_the_metadata_of_a_snapshot_and_one_confined_helper_serves_every_command()
    {
        await using var lab = await HelperLab.CreateAsync();
        await lab.ShellAsync(
            MountTests.CreateFiles
                + $"""
                mkfs.ext4 -q disk 32M -I 256; mkdir fs
                unshare --mount sh -ec '{Support.Workspace.DropRecoveries}mount disk fs; cp -a data fs; truncate -s 9G fs/sparse; echo end >> fs/sparse; umount fs'
                $1 backup --image "$PWD/disk"; $1 backup data
                """
        );
        var image = (await lab.Workspace.SnapshotsAsync())[0].Id;

        await lab.ShellAsync(
            MountTests.Same
                + $"""
                diff <($1 ls latest /data --recursive --json) <($1 ls {image} /data --recursive --json --inside)
                $1 dump {image} /data/large --inside | cmp - data/large
                $1 restore {image} --inside --target all --exclude /sparse --verify; same data all/data
                $1 restore {image} --inside --target all --include /sparse; test "$(tail -c 4 all/sparse)" = end
                """
        );

        var qemu = Assert.Single(lab.FindProcesses("qemu"));
        Assert.DoesNotContain("-netdev", HelperLab.Read(qemu, "cmdline"));
        Assert.DoesNotContain("HOLDFAST_PASSWORD", HelperLab.Read(qemu, "environ"));
        Assert.All(["Uid:\t65534", "Seccomp:\t2"], line => Assert.Contains(line, HelperLab.Read(qemu, "status")));
        Assert.Equal("", await lab.ShellAsync("ls vault/locks"));

        // A helper that was killed is replaced, and the new one ends by itself.
        await lab.ShellAsync($"kill -KILL {qemu}");
        Assert.Equal("/data/one", await lab.ShellAsync($"HOLDFAST_INSIDE_IDLE=1s $1 ls {image} /data/one --inside"));
        await Wait.UntilAsync(
            () => lab.FindProcesses("qemu").Count + lab.FindProcesses("holdfast").Count == 0,
            "the end of the helper"
        );
        Assert.Equal("", await lab.ShellAsync("ls tmp | grep holdfast || true"));
    }

    [RootFact]
    public async Task A_damaged_inode_or_partition_costs_only_itself()
    {
        await using var lab = await HelperLab.CreateAsync();

        await DamagedImage.AssertOnlyTheDamageIsLostAsync(lab.Workspace);
    }

    [RootFact]
    public async Task A_mount_replays_journals_follows_no_link_and_takes_its_helper_with_it()
    {
        await using var lab = await HelperLab.CreateAsync();
        await lab.ShellAsync(InsideTests.CreateDirtyDisk);

        var mount = await lab.Workspace.MountAsync(
            "--snapshot",
            "latest",
            "--inside",
            "--state",
            lab.Workspace["state"]
        );

        Assert.Equal("p1\np2\njournal\njournal", await lab.ShellAsync("ls mnt; cat mnt/*/file"));
        Assert.Contains("Partition p3 is left out", mount.Errors);
        (await lab.TryShellAsync("cat mnt/p1/host/passwd")).FailedWith("Too many levels of symbolic links");
        (await lab.TryShellAsync("touch mnt/p2/file")).FailedWith("Read-only file system");
        Assert.Contains(" fuse.holdfast ", Assert.Single(lab.Workspace.Mounts()));
        await mount.KillAsync();
        await Wait.UntilAsync(() => lab.FindProcesses("qemu").Count == 0, "the end of the helper");
    }

    [RootFact]
    public async Task Damage_in_the_vault_fails_one_file_and_retires_the_helper()
    {
        await using var lab = await HelperLab.CreateAsync();
        await lab.ShellAsync(
            """
            mkdir data out; head -c 1M /dev/zero | tr '\0' x > data/bad; echo good > data/good; echo mine > out/bad
            mkfs.ext4 -q -d data disk 16M; $1 backup --image "$PWD/disk"
            """
        );
        await MountTests.DamageAsync(lab.Workspace, [.. Enumerable.Repeat((byte)'x', 64 << 10)]);

        var restore = await lab.TryShellAsync("$1 restore latest --inside --target out");

        restore.FailedWith("restore.incomplete");
        restore.FailedWith("recovery.data-damaged");
        Assert.Equal("mine\ngood", await lab.ShellAsync("cat out/bad out/good"));
        await Wait.UntilAsync(() => lab.FindProcesses("qemu").Count == 0, "the end of the helper");
    }

    [RootFact]
    public async Task A_start_continues_when_its_command_is_killed_with_its_descendants()
    {
        await using var lab = await HelperLab.CreateAsync();
        await lab.ShellAsync("mkdir data; touch data/note; mkfs.ext4 -q -d data disk 16M; $1 backup --image $PWD/disk");
        var command = lab.Workspace.Start(Support.Workspace.Program, "ls", "latest", "--inside");
        await Wait.UntilAsync(() => lab.FindProcesses("qemu").Count > 0, "the start of the helper");
        var helper = lab.FindProcesses("holdfast").Except([command.Id]).ToList();

        using (var process = System.Diagnostics.Process.GetProcessById(command.Id))
            process.Kill(entireProcessTree: true);

        Assert.Contains("note", await lab.ShellAsync("$1 ls latest --inside"));
        Assert.NotEmpty(lab.FindProcesses("holdfast").Intersect(helper));
    }

    private static Task<string> NamesAsync(HelperLab lab, string directory) =>
        lab.ShellAsync($"cd {directory}; grep -r --include name . . | sort");
}
