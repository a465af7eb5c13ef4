using System.Collections.Concurrent;
using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Linux.Fuse;
using Holdfast.Testing;

namespace Holdfast.Blocks.Tests.Fuse;

/// <summary>The test serves the mount, so only its child processes may use it.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class FuseMountTests
{
    private readonly RecordingFileSystem _files = new();
    private readonly ConcurrentQueue<Exception> _errors = [];

    private FuseOptions Options => new("test", _errors.Enqueue) { AllowOther = true, Threads = 1 };

    [RootFact]
    public async Task Every_change_reaches_its_handler_with_its_arguments()
    {
        using var workspace = await Workspace.CreateAsync();
        await using var mount = await MountAsync(workspace, Options with { PosixAcls = true });

        var space = await workspace.ShellAsync(
            """
            cd mnt; umask 027
            setpriv --reuid 12 --regid 34 --clear-groups touch $'\xff'
            printf abc | dd of=$'\xff' bs=5 seek=1 conv=notrunc,fdatasync status=none
            mkdir d; mknod c c 1 3; ln -s target s; ln $'\xff' h; sync . h
            chmod 751 h; chown 5:6 h; truncate -s 99 h; touch -m -d @1000.5 h; fallocate -n -o 1 -l 2 h
            perl -e 'my @a = qw(h user.a value); syscall(188, @a, 5, 1); syscall(197, @a[0, 1]); rename "c", "d/e"'
            perl -e 'my @a = qw(s t); syscall(316, -100, $a[0], -100, $a[1], 1)'
            rm h $'\xff'; (rmdir d 2>&1 || true) | grep -q 'not empty'
            stat -f -c '%b %f %a %c %d %S %l' .
            """
        );

        Assert.Equal("9 8 7 6 5 4096 255", space);
        string[] expected =
        [
            "create 81b6 by 12:34 \xff",
            "write 7 5 abc",
            "fsync True",
            "mkdir 1ff 17 d",
            "mknod 21b6 103 c",
            "symlink target s",
            "link 3 h",
            "fsyncdir",
            "fsync False",
            "setattr 1e9|:||.",
            "setattr |5:6||.",
            "setattr |:|99|.",
            "setattr |:||1000.500000000",
            "fallocate 1 1 2",
            "setxattr user.a value 1",
            "removexattr user.a",
            "rename c 4 e 0",
            "rename s 1 t 1",
            "unlink h",
        ];
        Assert.True(!expected.Except(_files.Calls).Any(), string.Join('\n', _files.Calls));
        await Wait.UntilAsync(() => _files.Calls.Contains("forget"), "the unlinked node to be forgotten");
        Assert.Empty(_errors);
    }

    [RootFact]
    public async Task The_writeback_cache_merges_writes()
    {
        using var workspace = await Workspace.CreateAsync();
        await using var mount = await MountAsync(workspace, Options with { WritebackCache = true });

        await workspace.ShellAsync("printf abc | dd of=mnt/file bs=1 conv=fsync status=none");

        Assert.Contains("write 7 0 abc", _files.Calls);
    }

    [RootFact]
    public async Task A_waiting_read_blocks_no_other_request_and_keeps_the_mount_busy()
    {
        using var workspace = await Workspace.CreateAsync();
        await using var mount = await MountAsync(workspace, Options);
        var reader = await StartSlowReadAsync(workspace);

        var busy = await Assert.ThrowsAsync<FuseMountException>(mount.UnmountAsync);
        await workspace.ShellAsync("mkdir mnt/other");
        _files.Release();

        Assert.True(busy.IsBusy, busy.Message);
        Assert.Equal("late", (await reader.WaitForExitAsync()).Succeeded());
        await mount.UnmountAsync();
        Assert.Empty(workspace.Mounts());
    }

    [RootFact]
    public async Task A_signal_interrupts_a_waiting_read()
    {
        using var workspace = await Workspace.CreateAsync();
        await using var mount = await MountAsync(workspace, Options);
        var reader = await StartSlowReadAsync(workspace);

        Assert.Equal(143, (await reader.StopAsync()).ExitCode);
        Assert.Empty(_errors);
    }

    [RootFact]
    public async Task Disposing_a_mount_fails_its_waiting_reads()
    {
        using var workspace = await Workspace.CreateAsync();
        var mount = await MountAsync(workspace, Options);
        var reader = await StartSlowReadAsync(workspace);

        await mount.DisposeAsync();

        Assert.Equal(1, (await reader.WaitForExitAsync()).ExitCode);
        Assert.Empty(workspace.Mounts());
    }

    [RootFact]
    public async Task An_unexpected_exception_is_reported_and_becomes_EIO()
    {
        using var workspace = await Workspace.CreateAsync();
        await using var mount = await MountAsync(workspace, Options);

        (await workspace.TryShellAsync("stat mnt/bug")).FailedWith("Input/output error");

        await Wait.UntilAsync(() => _errors.Any(error => error.Message == "bug"), "the report");
    }

    private Task<FuseMount> MountAsync(Workspace workspace, FuseOptions options) =>
        FuseMount.MountAsync(Directory.CreateDirectory(workspace["mnt"]).FullName, _files, options);

    private async Task<TestProcess> StartSlowReadAsync(Workspace workspace)
    {
        var reader = workspace.Start("dd", $"if={workspace["mnt/slow"]}", "status=none");
        await Wait.UntilAsync(() => _files.Calls.Contains($"waiting {reader.Id}"), "the read");
        return reader;
    }
}
