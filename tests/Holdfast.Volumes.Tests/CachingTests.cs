using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Server;
using static Holdfast.Volumes.Tests.Support.PosixFile;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class CachingTests
{
    private const string ReadTree = "ls -lR b/d > /dev/null; cat b/d/e/f; [ ! -e b/d/missing ]";

    [RootFact]
    public async Task A_delegated_tree_is_read_without_the_server_once_the_upgrade_is_finished()
    {
        await using var lab = await VolumeLab.StartAsync(hasFormat3: false);
        await lab.RunAsync("mkdir -p a/d/e; printf old > a/d/e/f");
        Assert.Equal("old", await lab.RunAsync(ReadTree));

        // A change behind the server's back shows whether it is asked.
        await lab.RunAsync("printf new > disk/d/e/f; touch disk/d/empty; [ -e b/d/empty ]");
        Assert.Equal("new", await lab.RunAsync(ReadTree));
        await lab.Server.EnableFormat3Async();
        await lab.RunAsync("touch b/reconnected");
        await lab.RunAsync(ReadTree);

        lab.B.LoseReplies();

        Assert.Equal("new", await lab.RunAsync(ReadTree));
    }

    [RootFact]
    public async Task Every_change_is_visible_at_once_on_nodes_that_have_cached_the_old_state()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.DelegateEagerlyAsync();

        await lab.RunAsync(
            """
            see() { (cd $1/t; stat -c '%n %a %u %h %s %y' . f g h d d/f d/g e e/f 2>&1; cat f g h d/f d/g e/f 2>&1; ls -R; getfattr -d f 2>&1) || true; }
            mkdir -p a/t/d; printf one > a/t/f; printf two > a/t/d/f
            while read -r change; do
              (cd a/t; eval "$change")
              see disk > expected; see a | diff expected -; see b | diff expected - || { echo "after $change"; exit 1; }
            done <<'END'
            true
            printf ONE 1<> f
            printf more >> f
            truncate -s 2 f
            chmod 600 f; chown 7 f
            setfattr -n user.k -v v f
            ln f g
            rm f
            mv g d/g
            printf three > h; mv h d/f
            mv d e
            ln -s e/f f
            rm -r e
            END
            """
        );
    }

    [RootTheory]
    [InlineData(LibC.ReadOnly)]
    [InlineData(LibC.ReadWrite)]
    public async Task A_completed_write_is_visible_to_sendfile_and_mappings_on_every_node(int access)
    {
        await using var lab = await VolumeLab.StartAsync();
        using var writer = lab.A.Open("f");
        writer.Write("000");
        using var near = lab.A.Open("f", access);
        using var far = lab.B.Open("f", access);

        for (var round = 100; round < 120; round++)
        {
            writer.Write($"{round}");
            foreach (var reader in new[] { near, far })
                Assert.Equal($"{round}", round % 4 < 2 ? reader.Send(3) : reader.Map(3));
            if (round == 108)
                await lab.InjectAsync(Fault.PowerCut);
        }
    }

    [RootFact]
    public async Task Every_call_finds_the_end_of_an_open_file_that_another_node_has_resized()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var writer = lab.A.Open("f", LibC.WriteOnly | LibC.Create | Append);
        using var reader = lab.B.Open("f", LibC.ReadOnly);

        foreach (var call in SizeReaders.Calls)
        {
            Assert.Equal(0, LibC.ftruncate(writer.Handle.Number, 1000));
            Assert.Equal((call, 1000), (call, SizeReaders.FindEnd(call, reader, lab.B["copy"])));
            writer.Write(new('x', 9000));
            Assert.Equal((call, 10_000), (call, SizeReaders.FindEnd(call, reader, lab.B["copy"])));
        }

        writer.Write(new('y', 9000));
        Assert.EndsWith("y", reader.Map(19_000), StringComparison.Ordinal);
    }

    [RootTheory]
    [InlineData(0)]
    [InlineData(Append)]
    [Slow]
    public async Task A_reader_gets_the_size_of_a_write_that_a_crash_has_interrupted(int flags)
    {
        await using var lab = await VolumeLab.StartAsync();
        using var writer = lab.A.Open("f", LibC.WriteOnly | LibC.Create | flags);
        using var reader = lab.B.Open("f", LibC.ReadOnly);

        var applied = lab.AfterNextChange(() => throw new FuseException(Errno.InputOutput));
        var writing = Shell.InBackground(() => writer.Write("data"));
        await applied;
        await lab.InjectAsync(Fault.Crash);
        await writing;

        Assert.Equal(4, SizeReaders.FindEnd("copy_file_range", reader, lab.B["copy"]));
    }

    [RootFact]
    [Slow]
    public async Task New_permissions_reach_the_kernel_of_a_reader_before_any_growth_can_hide_them()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var reader = lab.B.Open("f");
        const int CachedOnly = 0x4000; // AT_STATX_DONT_SYNC

        await lab.RunAsync("chmod 600 a/f");

        var path = $"/proc/self/fd/{reader.Handle.Number}";
        Assert.Equal(0, LibC.statx(LibC.AtCurrentDirectory, path, CachedOnly, LibC.BasicStats, out var status));
        Assert.Equal(0x180, status.Mode & 0x1FF);
    }

    [RootFact]
    public async Task A_reader_that_races_with_recalls_never_sees_an_older_state_than_the_last_completed()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.DelegateEagerlyAsync();
        await lab.RunAsync("printf 1000 > a/replaced; printf 1000 > a/written");
        var completed = 1000;

        var writing = Shell.InBackground(() =>
        {
            using var written = lab.A.Open("written");
            for (var version = 1001; version < (Tier.IsLong ? 6000 : 1150); version++)
            {
                written.Write($"{version}");
                written.Write("x", version);
                using (var next = lab.A.Open("next"))
                    next.Write($"{version}");
                File.Move(lab.A["next"], lab.A["replaced"], overwrite: true);
                Volatile.Write(ref completed, version);
            }
        });
        using var open = lab.B.Open("written", LibC.ReadOnly);
        while (!writing.IsCompleted)
        {
            var least = Volatile.Read(ref completed);
            Assert.InRange(open.Send(4), $"{least}", "9999");
            Assert.InRange(TextOf(lab.B["replaced"]), $"{least}", "9999");
            Assert.True(least == 1000 || new FileInfo(lab.B["written"]).Length > least);
        }

        await writing;
    }

    [RootFact]
    public async Task A_file_that_another_node_keeps_extending_can_be_mapped_to_the_size_that_fstat_gave()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("printf x > a/f");
        using var reader = lab.B.Open("f", LibC.ReadOnly);

        var appending = Shell.InBackground(() =>
        {
            using var writer = lab.A.Open("f", LibC.WriteOnly | Append);
            for (var count = 0; count < 1500; count++)
                writer.Write(new('x', 100));
        });
        for (var round = 0; !appending.IsCompleted; round++)
        {
            var size = (int)reader.Handle.Stat().Size;
            Assert.Equal(new('x', size), round % 2 == 0 ? reader.Map(size) : reader.Send(size));
        }

        await appending;
    }

    [RootFact]
    public async Task An_extension_hides_no_change_of_permissions_and_a_rewrite_shows_no_zeros()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.DelegateEagerlyAsync();

        await lab.RunAsync(
            """
            nobody() { setpriv --reuid 4711 --regid 4711 --clear-groups "$@"; }
            printf public > a/f; nobody cat b/f; printf secret >> a/f; chmod 600 a/f
            if nobody cat b/f; then exit 1; fi
            """
        );
        var rewriting = lab.RunAsync("for i in $(seq 150); do printf content > a/f; done");
        while (!rewriting.IsCompleted)
            Assert.DoesNotContain('\0', TextOf(lab.B["f"]));

        await rewriting;
    }

    [RootFact]
    public async Task A_change_of_a_file_that_a_silent_node_has_cached_waits_for_the_end_of_its_lease()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("mkdir a/other; printf old > a/f; cat b/f");
        lab.B.CutOff();

        var changing = lab.RunAsync("chmod 600 a/f");
        await lab.RunAsync("mkdir a/other/unrelated");
        Assert.Equal(("644", false), (await lab.RunAsync("stat -c %a disk/f"), changing.IsCompleted));

        await lab.EndLeaseAsync(lab.B);
        await changing;
    }

    [RootFact]
    public async Task A_name_that_a_node_has_cached_is_recalled_by_the_next_server_too()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("touch a/f");
        using var root = lab.A.Open(".", LibC.Directory);
        Assert.True(File.Exists(lab.B["f"]));

        await lab.InjectAsync(Fault.Crash);
        root.Handle.Rename([.. "f\0"u8], root.Handle, [.. "g\0"u8], 0);

        Assert.False(File.Exists(lab.B["f"]));
    }

    [RootTheory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task A_file_that_was_opened_without_the_server_survives_its_deletion(string deleter)
    {
        await using var lab = await VolumeLab.StartAsync();
        lab.ServerTime = new RacingTime(); // Otherwise the server keeps the file for a second anyway.
        await lab.InjectAsync(Fault.Crash);
        await lab.RunAsync("head -c 10K /dev/zero > a/f; printf kept 1<> a/f");
        using var file = lab.B.Open("f", LibC.ReadOnly);

        await lab.RunAsync($"rm {deleter}/f");

        Assert.StartsWith("kept", file.Text, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_removal_that_fails_leaves_what_another_node_has_mounted_on_the_directory()
    {
        await using var lab = await VolumeLab.StartAsync();

        await lab.RunAsync(
            """
            mkdir -p a/d/inner; mount -t tmpfs tmpfs b/d; trap 'umount b/d' EXIT
            if rmdir a/d; then exit 1; fi
            mountpoint b/d
            """
        );
    }

    [RootFact]
    [Slow]
    public async Task Two_nodes_that_recall_each_others_names_in_one_directory_both_finish()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.DelegateEagerlyAsync();
        using var together = new Barrier(2);

        for (var round = 0; round < 5; round++)
        {
            await lab.RunAsync("touch a/a a/b; ls -l a b");
            await Task.WhenAll(
                lab.Nodes.Select(node =>
                    Shell.InBackground(() =>
                    {
                        together.SignalAndWait();
                        File.Delete(node[node.Member.Node]);
                    })
                )
            );
            await lab.RunAsync("[ ! -e a/b ] && [ ! -e b/a ]");
        }
    }

    [RootFact]
    public async Task Changes_in_two_directories_run_at_once_and_are_each_applied_once_after_a_crash()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("mkdir a/x b/y");
        using var release = new ManualResetEventSlim();
        var (first, second) = (new TaskCompletionSource(), new TaskCompletionSource());
        void HoldAndFail(TaskCompletionSource reached)
        {
            reached.SetResult();
            release.Wait(Wait.Limit);
            throw new FuseException(Errno.InputOutput);
        }

        _ = lab.AfterNextChange(() => HoldAndFail(first));
        var creatingFirst = lab.RunAsync("mkdir a/x/new");
        await Wait.UntilAsync(() => first.Task.IsCompleted, "the first change");
        _ = lab.AfterNextChange(() => HoldAndFail(second));
        var creatingSecond = lab.RunAsync("mkdir b/y/new");
        await Wait.UntilAsync(() => second.Task.IsCompleted, "the second change");
        release.Set();
        await lab.InjectAsync(Fault.Crash);

        await Task.WhenAll(creatingFirst, creatingSecond);
    }

    private sealed class RacingTime : TimeProvider
    {
        private long _seconds;

        public override long GetTimestamp() => Interlocked.Add(ref _seconds, 10) * TimestampFrequency;
    }
}
