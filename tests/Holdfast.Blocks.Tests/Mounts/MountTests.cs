using Holdfast.Blocks.Tests.Support;
using Holdfast.Testing;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;

namespace Holdfast.Blocks.Tests.Mounts;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class MountTests
{
    /// <summary>Creates every kind of file in <c>data</c>. System call 188 is setxattr.</summary>
    internal const string CreateFiles = """
        mkdir -p data/many data/empty; cd data
        head -c 5M /dev/urandom > large; echo text > $'caf\xe9'; : > nothing; truncate -s 3M sparse
        echo linked > one; ln one many/two; ln -s $'/etc/\xff' link; mkfifo fifo; mknod device b 259 300
        touch many/{1..300}; chown 12:34 large; chmod 4750 large; touch -d @1000.123456789 one
        perl -e 'my @a = qw(one user.a value); syscall(188, @a, 5, 0) == 0 or die'; cd ..

        """;

    /// <summary>Defines <c>same A B</c>, which compares content, metadata, hard links and xattrs.</summary>
    internal const string Same = """
        archive() { tar -C "$1" --sort=name --xattrs --pax-option=exthdr.name=x,delete=atime,delete=ctime -c .; }
        same() { diff <(archive "$1" | tar -tvv --xattrs --full-time) <(archive "$2" | tar -tvv --xattrs --full-time)
          cmp <(archive "$1") <(archive "$2"); }

        """;

    private const string Nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups";

    [RootFact]
    public async Task A_mounted_vault_shows_files_as_they_were_and_gains_new_snapshots()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(CreateFiles + "$1 backup data --tag a --host h");
        var mount = await workspace.MountAsync();

        await workspace.ShellAsync(
            Same + "for s in mnt/{ids/*,snapshots/latest,hosts/h/latest,tags/a/latest}; do same data $s/data; done"
        );
        (await workspace.TryShellAsync("touch mnt/snapshots/latest/data/one")).FailedWith("Read-only file system");
        (await workspace.TryShellAsync($"{Nobody} ls mnt")).FailedWith("Permission denied");
        (await workspace.HoldfastAsync("vault", "repair", "index", "--apply")).FailedWith("lock.held");
        await workspace.ShellAsync("echo newer > data/new; $1 backup data");
        await Wait.ForDataAsync(
            async () => (await workspace.TryShellAsync("cat mnt/snapshots/latest/data/new")).Output == "newer\n",
            "the new snapshot"
        );

        (await mount.StopAsync()).Succeeded();
        Assert.Empty(workspace.Mounts());
        Assert.Empty(Directory.GetFiles(workspace["vault/locks"]));
    }

    [RootFact]
    public async Task The_layout_is_that_of_restic()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """
            mkdir data restic; echo a > data/a
            TZ=Asia/Kolkata restic backup data --host one --tag a/b --tag .. --time '2020-01-02 03:04:05'
            TZ=UTC restic backup data --host two --time '2021-01-02 03:04:05'
            """
        );
        var restic = workspace.Start(
            Environment.GetEnvironmentVariable("RESTIC") ?? "restic",
            "mount",
            workspace["restic"]
        );
        await workspace.MountAsync();
        await restic.WaitForOutputAsync("Now serving");

        await workspace.ShellAsync(
            """
            list() { find "$1" -mindepth 1 -printf '%P %y %m %l\n' | sort; }
            list mnt | grep -q tags/a_b/latest; diff <(list restic) <(list mnt)
            """
        );
    }

    [RootFact]
    public async Task An_image_is_one_raw_file_with_holes()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            "truncate -s 300M disk; dd if=/dev/urandom of=disk bs=1M seek=255 count=2 conv=notrunc"
        );
        var id = await workspace.BackUpAsync("--image", workspace["disk"]);
        await workspace.MountAsync("--snapshot", $"{id}:{workspace.Root}", "--state", workspace["state"]);

        var seeks = await workspace.ShellAsync(
            """
            cmp -i 250M -n 10M disk mnt/disk; stat -c %s mnt/disk
            perl -e 'open F, "mnt/disk"; print +(sysseek(F, $$_[0] << 20, $$_[1])) >> 20, " "
              for [0, 3], [1, 4], [255, 4]; print sysseek(F, 257 << 20, 3) // $!'
            """
        );

        Assert.Equal("314572800\n255 1 257 No such device or address", seeks);
    }

    [RootFact]
    public async Task Damage_gives_EIO_and_a_warning_and_spares_other_files()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync("mkdir data; echo damaged > data/bad; echo good > data/good; $1 backup data");
        await DamageAsync(workspace, "damaged\n"u8.ToArray());
        var mount = await workspace.MountAsync("--snapshot", "latest", "--state", workspace["state"]);

        var read = await workspace.TryShellAsync("cat mnt/data/bad mnt/data/good");

        read.FailedWith("Input/output error");
        Assert.Equal("good\n", read.Output);
        await mount.WaitForOutputAsync("recovery.data-damaged");
    }

    [RootFact]
    public async Task A_killed_mount_is_replaced_and_its_temporary_pin_removed()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync("mkdir data; echo a > data/a; chmod 600 data/a; echo b > data/b; $1 backup data");
        await (await workspace.MountAsync("--snapshot", "latest")).KillAsync();

        var mount = await workspace.MountAsync("--snapshot", "latest", "--allow-other");

        await mount.WaitForOutputAsync("Removed the dead mount");
        Assert.Single(await PinsAsync(workspace));
        var read = await workspace.TryShellAsync($"{Nobody} cat mnt/data/a mnt/data/b");
        read.FailedWith("Permission denied");
        Assert.Equal("b\n", read.Output);
        (await workspace.HoldfastAsync("mount", workspace["mnt"])).FailedWith("mount.bad-directory");

        await workspace
            .Start("sh", "-c", "cd $0 && echo inside && exec sleep 600", workspace["mnt"])
            .WaitForOutputAsync("inside");
        var stopped = await mount.StopAsync();
        stopped.Succeeded();
        Assert.Contains("still in use", stopped.Errors);
        Assert.Empty(workspace.Mounts());
        Assert.Empty(await PinsAsync(workspace));
    }

    [RootFact]
    public async Task A_mount_that_fails_to_start_reports_the_cause_and_leaves_no_pin()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync("mkdir data mnt; $1 backup data");

        var result = await workspace.TryShellAsync("$1 mount mnt --snapshot latest:/absent");

        result.FailedWith("absent");
        Assert.DoesNotContain("warning", result.Errors, StringComparison.Ordinal);
        Assert.Empty(await PinsAsync(workspace));
    }

    [RootFact]
    public async Task Another_user_mounts_through_fusermount()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """
            mkdir data mnt program; echo a > data/a; chmod 600 data/a; $1 backup data; chown -R 65534 .
            mount --bind -o ro "$(dirname "$1")" program
            """
        );
        var program = workspace["program/holdfast"];
        var mount = workspace.Start("setpriv", [.. Nobody.Split(' ')[1..], program, "mount", workspace["mnt"]]);
        await mount.WaitForOutputAsync("Mounted ");

        Assert.Equal("a", await workspace.ShellAsync($"{Nobody} cat mnt/snapshots/latest/data/a"));
        (await mount.StopAsync()).Succeeded();
        Assert.DoesNotContain(workspace.Mounts(), line => line.Contains("fuse"));
    }

    [Theory]
    [InlineData("mount missing", "mount.bad-directory")]
    [InlineData("mount full", "mount.bad-directory")]
    [InlineData("mount link", "mount.overlap")]
    [InlineData("mount empty --snapshot latest --state empty/state", "mount.overlap")]
    [InlineData("mount empty --inside", "needs --snapshot")]
    public async Task A_bad_mount_point_is_refused(string arguments, string error)
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync("mkdir -p empty full/file vault/inner; ln -s vault/inner link");

        (await workspace.TryShellAsync($"$1 {arguments}")).FailedWith(error);

        Assert.Empty(Directory.GetFileSystemEntries(workspace["empty"]));
    }

    internal static async Task DamageAsync(Workspace workspace, byte[] content)
    {
        await using var vault = await workspace.OpenVaultAsync();
        Assert.True(vault.Index.TryFind(BlobKind.Data, BlobId.Of(content), out var blob));
        var name = blob.Pack.ToString();
        using var pack = File.OpenHandle(workspace[$"vault/data/{name[..2]}/{name}"], access: FileAccess.Write);
        RandomAccess.Write(pack, new byte[16], blob.Offset);
    }

    private static async Task<IReadOnlyList<SnapshotPin>> PinsAsync(Workspace workspace)
    {
        await using var vault = await workspace.OpenVaultAsync();
        return await SnapshotPins.ListAsync(vault, default);
    }
}
