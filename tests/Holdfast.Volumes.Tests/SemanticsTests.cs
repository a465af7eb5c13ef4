namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class SemanticsTests
{
    private const string Nobody = "setpriv --reuid 4711 --regid 4711 --clear-groups";

    [RootFact]
    public async Task A_completed_change_is_visible_on_another_node_at_once()
    {
        await using var lab = await VolumeLab.StartAsync();
        Assert.False(File.Exists(lab.B["f"]));
        using var writer = lab.A.Open("f");
        using var reader = lab.B.Open("f", LibC.ReadOnly);

        for (var length = 1; length < 30; length++)
        {
            var text = new string((char)('A' + length), length);
            writer.Write(text);
            Assert.Equal(text, reader.Text);
            Assert.Equal((ulong)length, reader.Handle.Stat().Size);
        }

        await lab.RunAsync("mv a/f a/g; [ ! -e b/f ]; [ $(stat -c %i b/g) = $(stat -c %i disk/g) ]");
        Assert.Equal("g\nlost+found", await lab.RunAsync("ls -A b"));
        Assert.Equal(VolumeClient.FileSystemType, await lab.RunAsync("findmnt -no FSTYPE a"));
    }

    [RootFact]
    public async Task Holes_are_reported_in_units_of_4_KiB_on_a_file_system_with_smaller_blocks()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync(
            """
            [ $(stat -f -c %S disk) = 1024 ]
            for block in 0 6 17; do echo data | dd of=a/f bs=1k seek=$block conv=notrunc,fsync status=none; done
            truncate -s 32k a/f
            """
        );
        using var file = lab.B.Open("f", LibC.ReadOnly);

        Assert.Equal([8192, 8192, 9000, 20480, 30000], Seek(LibC.SeekHole, 0, 2000, 9000, 16384, 30000));
        Assert.Equal([2000, 16384, 20000, -1], Seek(LibC.SeekData, 2000, 8192, 20000, 20480));

        IEnumerable<long> Seek(int whence, params long[] offsets) =>
            offsets.Select(offset => LibC.lseek(file.Handle.Number, offset, whence));
    }

    [RootFact]
    public async Task Of_several_nodes_one_creates_a_file_exclusively_and_all_others_can_open_it()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 3);
        var winners = new int[40];
        using var together = new Barrier(3);

        await OnEachNode(lab, node =>
        {
            for (var i = 0; i < winners.Length; i++)
            {
                Assert.True(together.SignalAndWait(Wait.Limit));
                var error = PosixFile.ErrorOf(() => node.Open($"x{i}", LibC.Create | LibC.Exclusive).Dispose());
                Assert.Contains(error, new[] { 0, Errno.Exists });
                Interlocked.Add(ref winners[i], error == 0 ? 1 : 0);
                node.Open($"shared{i}").Dispose();
            }
        });

        Assert.All(winners, count => Assert.Equal(1, count));
    }

    [RootFact]
    public async Task Appends_from_several_nodes_are_whole_and_applied_once_through_faults()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 3);
        var counts = new Dictionary<LabNode, int>();

        Task AppendAsync(CancellationToken enough) => OnEachNode(lab, node =>
            {
                using var log = node.Open("log", LibC.WriteOnly | LibC.Create | PosixFile.Append);
                var count = 0;
                for (; count < 20 || !enough.IsCancellationRequested; count++)
                    log.Write($"{node.Member.Node} {count}\n");
                lock (counts)
                    counts[node] = count;
            });
        await lab.InjectDuringAsync(faults: 6, seed: 1, meanPauseMilliseconds: 60, AppendAsync);

        var lines = (await lab.RunAsync("cat a/log")).Split('\n');
        Assert.Equal(counts.Values.Sum(), lines.Length);
        foreach (var (node, count) in counts)
        {
            var expected = Enumerable.Range(0, count).Select(i => $"{node.Member.Node} {i}");
            Assert.Equal(expected, lines.Where(line => line[0] == node.Member.Node[0]));
        }
    }

    [RootFact]
    public async Task A_file_that_another_node_replaces_by_renaming_is_never_missing()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("printf whole > a/f");

        var replacing = Shell.InBackground(() =>
        {
            for (var i = 0; i < (Tier.IsLong ? 2000 : 60); i++)
            {
                using (var next = lab.A.Open("next"))
                    next.Write("whole");
                File.Move(lab.A["next"], lab.A["f"], overwrite: true);
            }
        });
        while (!replacing.IsCompleted)
            Assert.Equal("whole", PosixFile.TextOf(lab.B["f"]));

        await replacing;
        await Wait.UntilAsync(
            () => Directory.GetFiles($"{lab.Disk.Path}/{VolumeServer.StateDirectory}/orphans").Length == 0,
            "the replaced files to be deleted"
        );
    }

    [RootTheory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    public async Task Permissions_and_ACLs_apply_on_every_node(string fileSystem)
    {
        await using var lab = await VolumeLab.StartAsync(fileSystem: fileSystem);

        await lab.RunAsync(
            $"""
            set -x
            refused() {"{"} if "$@"; then exit 1; fi; {"}"}
            echo secret > a/f; chmod 600 a/f; refused {Nobody} cat b/f
            setfacl -m u:4711:r a/f; {Nobody} cat b/f; refused {Nobody} tee b/f < /dev/null
            setfacl -b a/f; refused {Nobody} cat b/f; refused {Nobody} touch b/new

            mkdir -m 1777 a/tmp; {Nobody} sh -c 'umask 027; echo x > b/tmp/mine'
            [ "$(stat -c '%u %g %a' a/tmp/mine)" = '4711 4711 640' ]
            touch a/tmp/roots; refused {Nobody} rm -f b/tmp/roots

            mkdir a/team; chgrp 99 a/team; chmod 2777 a/team; setfacl -d -m u:12:rw a/team; {Nobody} touch b/team/f
            [ $(stat -c %g a/team/f) = 99 ]; getfacl -n a/team/f | grep user:12:rw-

            touch a/setid; chmod 6777 a/setid; {Nobody} sh -c 'echo x >> b/setid'; [ $(stat -c %a a/setid) = 777 ]

            touch a/tool; mkdir a/dir; chown 4711:99 a/tool a/dir; chmod 2775 a/tool a/dir
            setpriv --reuid 4711 --regid 4711 --groups 99 setfacl -m u:12:r b/tool b/dir; [ -g a/tool ]; [ -g a/dir ]
            {Nobody} setfacl -m u:13:r b/tool b/dir; [ ! -g a/tool ]; [ ! -g a/dir ]
            """
        );
    }

    [RootFact]
    public async Task Xattrs_holes_special_files_and_programs_work()
    {
        await using var lab = await VolumeLab.StartAsync();

        await lab.RunAsync(
            """
            set -x
            touch a/f; setfattr -n user.k -v one a/f; [ $(getfattr --only-values -n user.k b/f) = one ]
            getfattr b/f | grep user.k; setfattr -x user.k b/f; [ -z "$(getfattr -d a/f)" ]

            echo data | dd of=a/sparse bs=1M seek=4096 status=none; cp b/sparse copy
            [ $(stat -c %s copy) = 4294967301 ]; [ $(stat -c %b copy) -lt 100 ]; [ $(stat -c %b b/sparse) -lt 100 ]
            head -c 1M /dev/urandom > a/full; fallocate -p -l 1M a/full; cmp -n 1M b/full /dev/zero
            [ $(stat -c %b b/full) -lt 100 ]

            ln -s nowhere a/link; [ $(readlink b/link) = nowhere ]
            touch -h -d @1000 a/link; [ $(stat -c %Y b/link) = 1000 ]
            mkfifo a/pipe; [ -p b/pipe ]; mknod a/device c 1 3; [ $(stat -c %t:%T b/device) = 1:3 ]
            cp /bin/true a/program; b/program
            mkdir disk/many; (cd disk/many; touch $(seq -f 'a-rather-long-name-%g' 2000))
            [ $(ls b/many | uniq | wc -l) = 2000 ]
            """
        );
    }

    [RootTheory]
    [InlineData("ext4", 24)]
    [InlineData("xfs", 300)]
    public async Task A_full_volume_gives_ENOSPC_on_every_node_and_still_fails_over(string fileSystem, int megabytes)
    {
        await using var lab = await VolumeLab.StartAsync(fileSystem: fileSystem, megabytes: megabytes);
        using var first = lab.A.Open("first");
        using var second = lab.B.Open("second");
        await lab.RunAsync("fallocate -l $(( $(stat -f -c '%a * %S' a) - 2000000 )) a/filler");

        foreach (var file in new[] { first, second })
        {
            foreach (var size in new[] { 65536, 1024 })
                Assert.Equal(Errno.NoSpace, PosixFile.ErrorOf(() => Fill(file, size)));
            file.Sync();
        }

        await lab.InjectAsync(Fault.PowerCut);
        await lab.A.KillAsync();
        await lab.A.MountAsync(Wait.Limit, Wait.Limit);
        await lab.RunAsync("rm a/filler");
        await Wait.UntilAsync(() => PosixFile.ErrorOf(() => second.Write("room", 1 << 24)) == 0, "free space");
        Assert.False(lab.Server.Failed.IsCompleted);

        static void Fill(PosixFile file, int size)
        {
            while (true)
                file.Handle.Write(new byte[size], (long)file.Handle.Stat().Size);
        }
    }

    private static Task OnEachNode(VolumeLab lab, Action<LabNode> work) =>
        Task.WhenAll(lab.Nodes.Select(node => Shell.InBackground(() => work(node))));
}
