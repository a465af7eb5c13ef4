using Holdfast.Blocks.Tests.Support;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Mounts;

namespace Holdfast.Blocks.Tests.Hydration;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class InstantRestoreTests
{
    private const string SameMetadata = """
        list() { (cd "$1"; find . -mindepth 1 ! -name lost+found -printf '%p %y %m %U:%G %n %T@ %l\n' | sort); }
        [ "$(list "$1")" = "$(list "$2")" ] || { list "$1"; list "$2"; exit 1; }
        """;

    [RootFact]
    public async Task A_detached_restore_is_usable_at_once_and_ends_as_ordinary_files()
    {
        using var lab = await InstantLab.CreateAsync(3 << 20, 0, 100, 100);
        await lab.ShellAsync(
            """
            cd "$1"; mkdir -m 750 sub; ln f0 sub/hard; ln -s ../f2 sub/link; mkfifo sub/pipe
            echo x > "$(printf 'sub/\377')"
            chown -R 1234:56 sub; chmod 4755 f2; setcap cap_net_raw+p f3; truncate -s 9M sparse; echo no > skip.tmp
            """
        );
        await lab.Workspace.BackUpAsync(lab.Source);
        await lab.ShellAsync(
            """rm "$1/skip.tmp"; mkdir "$2"; mount -t tmpfs -o mode=751 tmpfs "$2"; mkdir "$2/lost+found" """
        );
        string[] command = [.. lab.Command, "--exclude", "*.tmp", "--hydration-rate", InstantLab.Paused];

        Assert.Contains("is ready", (await lab.Workspace.HoldfastAsync(command)).Succeeded());

        var status = await lab.StatusAsync();
        try
        {
            await lab.ShellAsync("""cd "$2"; sync f0 f2; [ "$(stat -c %b f0)" -ge 6144 ]""");
            Assert.Equal((0, 1), ((await lab.StatusAsync()).Progress!.DoneBytes, await lab.CountPinsAsync()));
            (await lab.Workspace.HoldfastAsync(command)).FailedWith("recovery.running");
            await lab.ShellAsync(SameMetadata);
            var changed = await lab.ShellAsync("""stat -c %z "$2/f0" """);
            await lab.ShellAsync("""diff -r --no-dereference -x pipe "$1" "$2" """);
            await lab.HydratedAsync();
            Assert.Equal(changed, await lab.ShellAsync("""stat --cached=never -c %z "$2/f0" """));
            Assert.Equal(0, await lab.CountPinsAsync());
        }
        finally
        {
            await lab.Workspace.Control.SendAsync(status.Id, new RecoveryCommand.Shutdown(), default);
            await Wait.UntilAsync(async () => (await lab.Workspace.Control.ListAsync(default)).Count == 0, "the stop");
        }

        Assert.Equal("tmpfs", MountTable.At(lab.Target)!.FileSystem);
        await lab.ShellAsync(SameMetadata);
        await lab.ShellAsync("""cd "$2"; getcap f3 | grep net_raw; [ "$(stat -c %a .)" = 751 ]; cmp f0 "$1/f0" """);
    }

    [RootFact]
    public async Task After_a_kill_a_hydrated_restore_finishes_without_the_vault_and_overwrites_nothing()
    {
        using var lab = await InstantLab.BackedUpAsync(1 << 20, 10, 10);
        var server = await lab.StartAsync(InstantLab.Unlimited);
        await lab.HydratedAsync();
        await server.KillAsync();
        await lab.ShellAsync("""rm -r "$1/../vault"; umount --lazy --no-canonicalize "$2"; echo mine > "$2/f1" """);

        (await lab.Workspace.HoldfastAsync([.. lab.Command, "--foreground"])).FailedWith("restore.move-blocked");
        await lab.ShellAsync("""grep mine "$2/f1"; rm "$2/f1"; [ "$(stat -c %a "$2")" = 700 ]""");

        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));
        await lab.AssertSameContentAsync();
        var supervised = await lab.StartAsync(InstantLab.Unlimited);
        Assert.Contains("already complete", (await supervised.StopAsync()).Succeeded());
        Assert.Contains("are not restored", supervised.Errors);
        string[] other = [.. lab.Command, "--foreground", "--include", "f0"];
        (await lab.Workspace.HoldfastAsync(other)).FailedWith("restore.target-not-empty");
    }

    [RootFact]
    public async Task A_stopped_restore_is_not_taken_for_good_data_and_can_be_discarded()
    {
        using var lab = await InstantLab.BackedUpAsync(1 << 20);
        var workspace = lab.Workspace;
        (await (await lab.StartAsync(InstantLab.Paused)).StopAsync()).Succeeded();

        Assert.Equal([".holdfast-instant"], InstantLab.Names(lab.Target));
        (await workspace.HoldfastAsync(lab.Command[..^1])).FailedWith("restore.unfinished");
        (await workspace.HoldfastAsync([.. lab.Command, "--foreground", "-i", "x"])).FailedWith(
            "recovery.other-snapshot"
        );
        (await workspace.HoldfastAsync("backup", lab.Target)).FailedWith("stopped instant restore");
        (await workspace.HoldfastAsync("backup", $"{lab.Hidden}/files")).FailedWith("stopped instant restore");

        await lab.ShellAsync("""chown -R 1234 "$2" """);
        (await workspace.HoldfastAsync([.. lab.Command, "--foreground"])).FailedWith("restore.state-untrusted");
        await lab.ShellAsync("""chown root "$2/.holdfast-instant" """);
        (await (await lab.StartAsync(InstantLab.Paused)).StopAsync()).Succeeded();

        (await workspace.HoldfastAsync("recovery", "discard", lab.Target, "--yes")).Succeeded();
        Assert.Empty(InstantLab.Names(lab.Target));
        Assert.Equal(File.GetUnixFileMode(lab.Source), File.GetUnixFileMode(lab.Target));
        Assert.Equal(0, await lab.CountPinsAsync());
    }

    [RootFact]
    public async Task A_backup_of_one_file_system_includes_it_and_a_restore_in_place_leaves_it_finished()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        var (workspace, volume) = (lab.Workspace, lab.Workspace["volume"]);
        lab.Target = $"{volume}/target";
        var server = await lab.StartAsync(InstantLab.Paused);
        await lab.ShellAsync("""cd "$2/.."; mkdir other; mount -t tmpfs tmpfs other; echo x > other/file""");
        var plain = await workspace.BackUpAsync("-x", volume);
        await lab.ShellAsync("""setfattr -n trusted.holdfast.instant-restore -v stale "$2" """);
        var marked = await workspace.BackUpAsync("-x", volume);
        await lab.FinishAsync(server);

        await lab.ShellAsync("""rm "$2/f0" "$2/../other/file" """);
        foreach (var snapshot in (string[])[plain, marked])
            (await workspace.HoldfastAsync("restore", $"{snapshot}:{volume}", "--target", volume)).Succeeded();

        await lab.AssertSameContentAsync();
        Assert.Empty(InstantLab.Names($"{volume}/other"));
        (await workspace.HoldfastAsync(lab.Command)).FailedWith("restore.not-latest");
        (await workspace.HoldfastAsync("vault", "forget", plain, marked)).Succeeded();
        Assert.Contains("already complete", (await workspace.HoldfastAsync(lab.Command)).Succeeded());
    }

    [RootFact]
    public async Task A_stop_waits_for_open_files_and_a_deleted_one_stays_readable()
    {
        using var lab = await InstantLab.BackedUpAsync(2 << 20);
        var server = await lab.StartAsync(InstantLab.Paused);
        Task<ProcessResult> stop;
        await using (var file = File.OpenRead($"{lab.Target}/f0"))
        {
            File.Delete(file.Name);
            stop = server.StopAsync();
            await lab.ProblemAsync("restore.stop-waiting");

            var content = new byte[file.Length];
            await file.ReadExactlyAsync(content);
            Assert.Equal(await File.ReadAllBytesAsync($"{lab.Source}/f0"), content);
        }

        (await stop).Succeeded();
        Assert.Empty(InstantLab.Names(lab.Target));
    }

    [RootFact]
    public async Task Other_users_get_their_own_permissions_and_own_what_they_create()
    {
        using var lab = await InstantLab.CreateAsync(100, 100, 100);
        await lab.ShellAsync(
            """cd "$1"; chmod 600 f0 f1; setfacl -m u:1234:r f1; chmod 4777 f2; mkdir -m 770 d; chgrp 77 d"""
        );
        await lab.Workspace.BackUpAsync(lab.Source);
        var server = await lab.StartAsync(InstantLab.Paused);

        var created = await lab.ShellAsync(
            """
            cd "$2"; if touch .holdfast-instant; then exit 1; fi
            setpriv --reuid 1234 --regid 56 --groups 77 sh -ec '
                if cat f0; then exit 1; fi; cat f1 > /dev/null
                umask 007; echo x >> f2; echo x > d/file; mkdir d/dir
                stat --cached=never -c "%u:%g %a" f2 d/file d/dir'
            """
        );

        Assert.Equal("0:0 777\n1234:56 660\n1234:56 770\n", created);
        (await server.StopAsync()).Succeeded();
    }

    [RootFact]
    public async Task A_restore_that_cannot_start_changes_nothing()
    {
        using var lab = await InstantLab.BackedUpAsync(100);
        var workspace = lab.Workspace;
        lab.Target = workspace["new/target"];
        string[] foreground = [.. lab.Command, "--foreground"];

        (await workspace.HoldfastAsync([.. lab.Command, "--include", "none"])).FailedWith("restore.no-match");
        (await workspace.HoldfastAsync([.. lab.Command, "--verify"])).FailedWith("usage.invalid");
        (await workspace.HoldfastAsync([.. foreground, "--run-dir", $"{lab.Target}/run"])).FailedWith("usage.invalid");

        Assert.False(Path.Exists(workspace["new"]));
        Assert.Equal(0, await lab.CountPinsAsync());
        await lab.ShellAsync("""mkdir -p "$2"; echo mine > "$2/file" """);
        (await workspace.HoldfastAsync(foreground)).FailedWith("restore.target-not-empty");
        await lab.ShellAsync("""cd "$2"; rm file; mkdir -m 700 .holdfast-instant; chown 1234 .holdfast-instant""");
        (await workspace.HoldfastAsync(foreground)).FailedWith("restore.state-untrusted");
    }
}
