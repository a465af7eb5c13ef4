using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Hydration;

/// <summary>An instant restore beside containers, other mounts, and programs that write to its target.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class SurroundingsTests
{
    private static readonly string[] Stop = ["recovery", "stop", "shop"];

    [RootFact]
    [Slow]
    public async Task A_stop_is_refused_for_a_container_a_bind_mount_and_a_mount_that_no_process_shows()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        var workspace = lab.Workspace;
        await lab.StartAsync(InstantLab.Unlimited, "--name", "shop");
        await lab.HydratedAsync();

        var container = await StartContainerAsync(lab, "");
        (await workspace.HoldfastAsync(Stop)).FailedWith(
            $"process {container.Id} (sleep) through {workspace["volume"]}"
        );
        await container.KillAsync();

        await workspace.ShellAsync("mount --bind target volume");
        (await workspace.HoldfastAsync(Stop)).FailedWith($"the bind mount {workspace["volume"]}");
        await workspace.ShellAsync(
            "umount volume; mkdir empty; mount -t overlay -o lowerdir=$PWD/target:$PWD/empty overlay volume"
        );
        (await workspace.HoldfastAsync(Stop)).FailedWith("a mount that no visible process has");
        await workspace.ShellAsync("cmp source/f0 volume/f0; cmp source/f0 target/f0; umount volume");

        (await workspace.HoldfastAsync(Stop)).Succeeded();
        await lab.AssertSameContentAsync();
    }

    [RootFact]
    [Slow]
    public async Task A_new_target_gets_the_owner_and_mode_of_its_directory_and_an_existing_one_keeps_its_own()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        var workspace = lab.Workspace;
        await workspace.ShellAsync(
            """
            chown 1234:56 source; chmod 750 source; $1 backup "$PWD/source"; mkdir -m 711 existing
            $1 restore "latest:$PWD/source" --target plain; $1 restore "latest:$PWD/source" --target existing
            """
        );
        await lab.StartAsync(InstantLab.Unlimited, "--name", "shop");
        await lab.HydratedAsync();
        var mounted = await workspace.ShellAsync("stat -c '%u:%g %a' plain existing target");
        (await workspace.HoldfastAsync(Stop)).Succeeded();

        Assert.Equal("1234:56 750\n0:0 711\n1234:56 750", mounted);
        Assert.Equal("1234:56 750", await workspace.ShellAsync("stat -c '%u:%g %a' target"));
    }

    [RootFact]
    [Slow]
    public async Task A_PostgreSQL_among_the_files_is_isolated_and_a_partial_selection_restores_nothing()
    {
        using var lab = await InstantLab.CreateAsync(100_000);
        var workspace = lab.Workspace;
        await workspace.ShellAsync(
            """
            mkdir -p source/pg/global source/wal/archive_status; ln -s "$PWD/source/wal" source/pg/pg_wal
            echo 15 >source/pg/PG_VERSION; touch source/pg/global/pg_control source/pg/postgresql.auto.conf
            $1 backup "$PWD/source"
            """
        );

        (await workspace.HoldfastAsync([.. lab.Command, "-i", "/f0", "-i", "/typo"])).FailedWith("partial-match");
        Assert.False(Path.Exists(lab.Target));
        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));

        Assert.Equal($"{lab.Target}/wal", await workspace.ShellAsync("readlink target/pg/pg_wal"));
        Assert.Contains("archive_mode = 'off'", await workspace.ShellAsync("cat target/pg/postgresql.auto.conf"));
        (await workspace.HoldfastAsync(lab.Command)).Succeeded();
    }

    [RootFact]
    [Slow]
    public async Task A_copy_that_the_unmount_removes_does_not_refuse_a_stop()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        await lab.Workspace.ShellAsync("mkdir shared; mount -t tmpfs tmpfs shared; mount --make-shared shared");
        lab.Target = lab.Workspace["shared/target"];
        // Like a service with PrivateTmp.
        await lab
            .Workspace.Start(
                "unshare",
                "--mount",
                "--propagation=slave",
                "sh",
                "-c",
                Workspace.DropRecoveries + "echo ready; exec sleep 600"
            )
            .WaitForOutputAsync("ready");
        await lab.StartAsync(InstantLab.Unlimited, "--name", "shop");
        await lab.HydratedAsync();

        (await lab.Workspace.HoldfastAsync(Stop)).Succeeded();

        await lab.AssertSameContentAsync();
    }

    [RootFact]
    [Slow]
    public async Task A_signal_waits_for_the_files_of_a_container_except_in_a_role()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        var server = await lab.StartAsync(InstantLab.Paused);
        var container = await StartContainerAsync(lab, "exec 3<volume/f0; ");
        var stopping = server.StopAsync();
        await lab.ProblemAsync("restore.stop-waiting");
        await container.KillAsync();
        (await stopping).Succeeded();

        lab.Workspace.Variables["HOLDFAST_UNIT"] = "shop/data";
        server = await lab.StartAsync(InstantLab.Paused);
        container = await StartContainerAsync(lab, "exec 3<volume/f0; ");

        (await server.StopAsync()).Succeeded();
        Assert.Contains($"was taken from process {container.Id}", server.Errors);
    }

    [RootFact]
    [Slow]
    public async Task A_systemd_nspawn_container_runs_through_hydration_stop_and_restart()
    {
        using var lab = await InstantLab.CreateAsync(3 << 20);
        var workspace = lab.Workspace;
        await workspace.ShellAsync(
            """
            cd source; mkdir -p usr/bin usr/lib etc; echo ID=test > usr/lib/os-release; cp "$(command -v busybox)" usr/bin
            ln -s busybox usr/bin/sh
            echo 'exec 3>>/orders; echo "$1" >&3; echo running; read -r _; busybox md5sum /f0 >&3; busybox sync /orders' > service
            $1 backup "$PWD"
            """
        );
        var server = await lab.StartAsync("1M", "--name", "shop");

        var container = await BootAsync("first");
        await lab.HydratedAsync();
        (await workspace.HoldfastAsync(Stop)).FailedWith("recovery.in-use");
        await PowerOffAsync(container);
        (await workspace.HoldfastAsync(Stop)).Succeeded();
        (await server.WaitForExitAsync()).Succeeded();
        await PowerOffAsync(await BootAsync("second"));

        var sum = (await workspace.ShellAsync("md5sum < source/f0"))[..32];
        Assert.Equal($"first\n{sum}  /f0\nsecond\n{sum}  /f0", await workspace.ShellAsync("cat target/orders"));
        Assert.Empty(workspace.Mounts());

        async Task<TestProcess> BootAsync(string order)
        {
            const string Script = """
                cd "$0"; rm -f input; mkfifo input; exec 0<>input
                for other in $(findmnt -rnt fuse.holdfast -o TARGET); do [ $other = $0/target ] || umount -lc $other || true; done
                mount -t tmpfs tmpfs /run
                exec systemd-nspawn -q --pipe --register=no --keep-unit --private-network --directory=target /usr/bin/sh /service "$1"
                """;
            var started = workspace.Start("unshare", "--mount", "sh", "-ec", Script, workspace.Root, order);
            await started.WaitForOutputAsync("running");
            return started;
        }

        async Task PowerOffAsync(TestProcess started)
        {
            await workspace.ShellAsync("echo > input");
            (await started.WaitForExitAsync()).Succeeded();
        }
    }

    [RootFact]
    public async Task Files_in_the_bare_target_are_neither_hidden_nor_overwritten()
    {
        using var lab = await InstantLab.BackedUpAsync(10, 10, 10, 10);
        var workspace = lab.Workspace;
        (await (await lab.StartAsync(InstantLab.Paused)).StopAsync()).Succeeded();
        await workspace.ShellAsync("echo order > target/f2");
        (await workspace.HoldfastAsync(lab.Command)).FailedWith("'f2' appeared in");

        // This shell is in the directory before the mount is.
        var output = await workspace.TryShellAsync(
            """
            rm target/f2; cd target; $1 restore "latest:$0/source" --target . --instant --name shop
            $1 recovery show shop --wait; echo order > f2; $1 recovery stop shop
            """
        );

        output.FailedWith("restore.move-blocked");
        Assert.Contains("is the working directory of", output.Errors);
        Assert.Equal([".holdfast-instant", "f2"], InstantLab.Names(lab.Target).Order(StringComparer.Ordinal));
        await workspace.ShellAsync("mv target/f2 target/mine");
        var finish = await workspace.HoldfastAsync(lab.Command);
        finish.Succeeded();
        Assert.Contains("'mine' appeared in", finish.Errors);
        await workspace.ShellAsync("rm target/mine; diff -r source target");
    }

    [RootFact]
    [Slow]
    public async Task A_repeated_restore_succeeds_only_if_the_files_are_there()
    {
        using var lab = await InstantLab.BackedUpAsync(10, 10);
        var workspace = lab.Workspace;
        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));
        const string AsService = """SYSTEMD_EXEC_PID=$$ exec $1 restore "latest:$0/source" --target target --instant""";

        await workspace.ShellAsync("echo new > target/more");
        (await workspace.HoldfastAsync(lab.Command)).Succeeded();
        await workspace.ShellAsync("echo changed > target/f1");
        (await workspace.HoldfastAsync(lab.Command)).FailedWith("'f1' has since been changed or deleted");
        Assert.Contains("already complete", await workspace.ShellAsync(AsService));
        await workspace.ShellAsync("rm target/f?");
        (await workspace.HoldfastAsync([.. lab.Command, "--foreground"])).FailedWith(
            "none of the restored files is left"
        );
    }

    [RootFact]
    [Slow]
    public async Task A_slow_recovery_is_waited_for()
    {
        using var lab = await InstantLab.BackedUpAsync(10);
        var server = await lab.StartAsync(InstantLab.Paused, "--name", "shop");

        var shown = await lab.Workspace.ShellAsync(
            $"kill -STOP {server.Id}; (sleep 8; kill -CONT {server.Id}) & $1 recovery show shop"
        );

        Assert.Contains("running", shown);
    }

    [RootFact]
    [Slow]
    public async Task Reads_wait_for_a_vault_that_is_unmounted_and_only_a_fatal_signal_ends_that()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        var workspace = lab.Workspace;
        await workspace.ShellAsync("mkdir share mnt; mount --bind vault share");
        workspace.Variables["HOLDFAST_VAULT"] = workspace["share"];
        await lab.StartAsync(InstantLab.Paused);
        var mount = await workspace.MountAsync();
        await workspace.ShellAsync("ls mnt/snapshots/latest; umount --lazy share");

        var restored = workspace.Start("cmp", workspace["source/f0"], workspace["target/f0"]);
        // Perl does not repeat a call that a signal interrupts.
        var path = $"{workspace["mnt"]}/snapshots/latest{lab.Source}/f0";
        var mounted = workspace.Start(
            "perl",
            "-e",
            "$SIG{ALRM} = sub { alarm 1 }; alarm 1; print -s $ARGV[0] // die $!",
            path
        );
        // Another name: the kernel makes a second lookup of one name wait for the first, without interruption.
        var killed = workspace.Start("stat", $"{workspace["mnt"]}/snapshots/latest/{lab.Source.Split('/')[1]}/other");
        await lab.ProblemAsync("recovery.vault-unavailable");
        await Wait.UntilAsync(() => mount.Errors.Contains("no longer there"), "the mount's warning");
        await killed.KillAsync();
        Assert.Equal("", await workspace.ShellAsync("sleep 2; ls -A share; mount --bind vault share"));

        (await restored.WaitForExitAsync()).Succeeded();
        Assert.Equal("100000", (await mounted.WaitForExitAsync()).Succeeded());
    }

    [RootFact]
    [Slow]
    public async Task A_snapshot_mount_in_use_is_not_stopped()
    {
        using var lab = await InstantLab.BackedUpAsync(10);
        var workspace = lab.Workspace;
        await workspace.MountAsync("--snapshot", "latest", "--name", "shop", "--state", workspace["state"]);
        var shell = workspace.Start("sh", "-c", "cd $0 && echo inside && exec sleep 600", workspace["mnt"]);
        await shell.WaitForOutputAsync("inside");

        (await workspace.HoldfastAsync(Stop)).FailedWith($"process {shell.Id} (");
        await shell.KillAsync();

        (await workspace.HoldfastAsync(Stop)).Succeeded();
        Assert.Empty(workspace.Mounts());
    }

    // Like Docker's -v: a bind mount in a namespace of its own. The tests' other mounts are dropped.
    private static async Task<TestProcess> StartContainerAsync(InstantLab lab, string use)
    {
        Directory.CreateDirectory(lab.Workspace["volume"]);
        var script = $"""
            cd "$0"; mount --bind target volume
            for other in $(findmnt -rnt fuse.holdfast -o TARGET); do [ $other = $0/volume ] || umount -lc $other || true; done
            {use}exec sleep 600
            """;
        var container = lab.Workspace.Start("unshare", "--mount", "sh", "-ec", script, lab.Workspace.Root);
        await Wait.UntilAsync(() => File.ReadAllText($"/proc/{container.Id}/comm") == "sleep\n", "the container");
        return container;
    }
}
