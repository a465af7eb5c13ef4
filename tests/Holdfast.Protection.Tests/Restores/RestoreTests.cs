using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Tests.Trees;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Restores;

[Collection(nameof(ResticCollection))]
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class RestoreTests(ResticVault vault)
{
    // Everything that find can print of a tree but inodes and times of change; times of access are those of modification.
    private const string Listing = @"cd tree && find . -printf '%P\0%y %m %U %G %n %s %T@ %l\0' | tr '\0\n' '\n@' | sort && find . -type f -print0 | sort -z | xargs -0 sha256sum --";

    [Fact]
    public async Task What_restic_backed_up_is_restored_with_everything_that_Linux_has()
    {
        var folder = vault.NewFolder("theirs");
        SampleTree.Make(folder);
        var tree = vault.ResticBackup(folder, "tree");
        var target = vault.NewFolder("ours");

        var result = await RestoreAsync(new() { Tree = tree, Target = target, Verify = true });

        Assert.Equal(0, result.Failures);
        Assert.Equal(List(folder), List(target));
        Assert.Equal(await TreeWithoutInodesAsync(folder), await TreeWithoutInodesAsync(target));
        Assert.True(SectorsOf(target + "/tree/dir/sparse") < 2048, "the holes were filled");
    }

    [Fact]
    public async Task What_a_target_would_let_others_read_they_may_not_read()
    {
        var folder = vault.NewFolder("lists");
        SampleTree.Make(folder);
        var backup = await vault.BackupAsync(folder, "tree");
        var target = vault.NewFolder("open");
        SampleTree.LetIn(target);

        var result = await RestoreAsync(new() { Tree = backup.Tree, Target = target });

        Assert.Equal(0, result.Failures);
        Assert.Equal(await TreeWithoutInodesAsync(folder), await TreeWithoutInodesAsync(target)); // Access control lists are in it.
    }

    [Fact]
    public async Task What_we_backed_up_is_restored_by_restic()
    {
        var folder = vault.NewFolder("ours");
        SampleTree.Make(folder);
        var backup = await vault.BackupAsync(folder, "tree");
        var snapshot = await vault.SaveSnapshotAsync(backup.Tree, "/tree");
        var target = vault.NewFolder("theirs");

        vault.Restic("restore", snapshot, "--target", target);

        Assert.Equal(List(folder), List(target));
    }

    [Fact]
    public async Task In_place_only_differences_are_written_and_extra_things_go_only_when_asked()
    {
        var folder = vault.NewFolder("place");
        SampleTree.Make(folder);
        var before = List(folder);
        var backup = await vault.BackupAsync(folder, "tree");
        Commands.Shell("printf X | dd of=tree/dir/large bs=1 seek=4000000 conv=notrunc status=none; echo longer >> tree/many/3; rm tree/many/4; echo new > tree/extra; mkdir -p tree/more/yet; rm -r tree/empty; ln -s /etc tree/empty", folder);

        var kept = await RestoreAsync(new() { Tree = backup.Tree, Target = folder });
        Assert.True(File.Exists(folder + "/tree/extra"));
        var cleaned = await RestoreAsync(new() { Tree = backup.Tree, Target = folder, DeleteIn = new(["/tree"]) });

        Assert.Equal((0, 0), (kept.Failures, cleaned.Failures));
        Assert.InRange(kept.WrittenBytes, 1, 5_000_100);
        Assert.Equal(0, cleaned.WrittenBytes);
        Assert.Equal(3, cleaned.Deleted);
        Assert.Equal(before, List(folder));
    }

    [Fact]
    public async Task A_dry_run_says_what_it_would_do_and_does_nothing()
    {
        var folder = vault.NewFolder("dry");
        SampleTree.Make(folder);
        var backup = await vault.BackupAsync(folder, "tree");
        Commands.Shell("rm tree/many/4; echo more >> tree/many/5; echo new > tree/extra", folder);
        var before = List(folder);
        List<RestoreAction> actions = [];

        await RestoreAsync(new() { Tree = backup.Tree, Target = folder, DryRun = true, DeleteIn = new(["/tree"]), OnAction = action => { lock (actions) actions.Add(action); } });

        Assert.Equal(before, List(folder));
        Assert.Contains(new("/tree/many/4", RestoreActionKind.Create, 2), actions);
        Assert.Contains(actions, action => action is { Path: "/tree/many/5", Kind: RestoreActionKind.Update });
        Assert.Contains(actions, action => action is { Path: "/tree/extra", Kind: RestoreActionKind.Delete });
        Assert.Contains(new("/tree/many/6", RestoreActionKind.Keep, 0), actions);
    }

    [Fact]
    public async Task A_file_that_has_got_another_name_since_is_not_written_to()
    {
        var folder = vault.NewFolder("links");
        Commands.Shell("mkdir tree; echo one > tree/a; ln tree/a tree/b; echo two > tree/c; ln tree/c tree/d; echo same > tree/e; ln tree/e tree/f; echo mode > tree/g; ln tree/g tree/h", folder);
        var before = List(folder);
        var backup = await vault.BackupAsync(folder, "tree");
        // Another content, another file of the snapshot, nothing, and another mode: each with a name outside.
        Commands.Shell("echo new > tree/a; ln -f tree/a tree/c; chmod 600 tree/g; for name in a e g; do ln tree/$name outside-$name; done; ls -i outside-e | cut -d' ' -f1 > inode", folder);

        var result = await RestoreAsync(new() { Tree = backup.Tree, Target = folder });

        Assert.Equal(0, result.Failures);
        Assert.Equal("new\n", await File.ReadAllTextAsync(folder + "/outside-a"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(folder + "/outside-g"));
        Commands.Shell("test $(ls -i tree/f | cut -d' ' -f1) = $(cat inode)", folder); // What was right stayed.
        Commands.Shell("rm outside-e", folder);
        Assert.Equal(before, List(folder));
        Commands.Shell("for pair in 'a b' 'c d' 'e f' 'g h'; do set $pair; test tree/$1 -ef tree/$2; done; ! test tree/a -ef tree/c", folder);
    }

    [Fact]
    public async Task Directories_as_deep_as_paths_can_be_end_neither_a_backup_nor_a_restore()
    {
        var folder = vault.NewFolder("deep");
        Commands.Shell("way=tree/$(printf 'a/%.0s' {1..1970}); mkdir -p $way; echo bottom > ${way}file", folder);

        var backup = await vault.BackupAsync(ResticVault.RequestFor(folder, "tree") with { CountTotals = true });
        var target = vault.NewFolder("deep-too");
        var result = await RestoreAsync(new() { Tree = backup.Tree, Target = target, Verify = true });

        Assert.True(backup.IsComplete);
        Assert.Equal((0, 1), (result.Failures, result.VerifiedFiles));
        Assert.Equal(1, Commands.Run("/usr/bin/find", ["tree", "-name", "file"], target).Count(letter => letter == '\n'));
    }

    [Fact]
    public async Task A_file_that_got_the_inode_of_one_that_was_removed_meanwhile_is_no_other_name_of_it()
    {
        var folder = vault.NewFolder("reused");
        Commands.Shell("mkdir tree; echo one > tree/a; ln tree/a tree/b; echo two > tree/c; ln tree/c tree/d", folder);
        var backup = await vault.BackupAsync(folder, "tree");
        var tree = await Tree.LoadAsync(vault.Vault, (await Tree.LoadAsync(vault.Vault, backup.Tree, CancellationToken.None)).Find("tree")!.Subtree!.Value, CancellationToken.None);
        var reused = await SaveAsync([.. tree.Nodes.Select(node => node with { Inode = 7 })]);
        await vault.Vault.FlushAsync(CancellationToken.None);
        var target = vault.NewFolder("apart");

        var result = await RestoreAsync(new() { Tree = reused, Target = target, Verify = true });

        Assert.Equal(0, result.Failures);
        Commands.Shell("test \"$(cat a b c d)\" = \"$(printf 'one\\none\\ntwo\\ntwo')\"; test a -ef b; test c -ef d", target);
    }

    [Fact]
    public async Task Of_a_file_that_cannot_be_restored_no_name_takes_the_place_of_what_is_there()
    {
        var target = vault.NewFolder("damaged");
        Commands.Shell("echo first > a; echo second > b", target);
        var lost = new Node { Name = "a", Type = NodeType.File, Mode = 0x1A4, Links = 2, Inode = 7, Size = 5, Content = [BlobId.Of("never stored"u8)] };
        var tree = await SaveAsync([lost, lost with { Name = "b" }]);
        await vault.Vault.FlushAsync(CancellationToken.None);

        var result = await RestoreAsync(new() { Tree = tree, Target = target });

        Assert.Equal(2, result.Failures);
        Assert.Equal(("first\n", "second\n"), (File.ReadAllText(target + "/a"), File.ReadAllText(target + "/b")));
    }

    /// <summary>As a thin disk that is full, or a file server's quota: memory takes everything.</summary>
    [Fact]
    public async Task What_never_came_to_the_disk_is_not_restored()
    {
        var folder = vault.NewFolder("large");
        Commands.Shell("mkdir tree; head -c 48M /dev/urandom > tree/large", folder);
        var backup = await vault.BackupAsync(folder, "tree");
        var target = vault.NewFolder("thin");
        try
        {
            Commands.Shell("mkdir pool disk; mount -t tmpfs -o size=24M holdfast-test pool; truncate -s 200M pool/image; mkfs.ext4 -q -F pool/image; mount -o loop pool/image disk", target);
            List<FileIssue> issues = [];

            var result = await RestoreAsync(new() { Tree = backup.Tree, Target = target + "/disk", OnIssue = issue => { lock (issues) issues.Add(issue); } });

            Assert.True(result.Failures > 0);
            Assert.Contains(issues, issue => issue.Path == "/" && issue.IsLoss);
        }
        finally
        {
            Commands.Shell("for at in disk pool; do if mountpoint -q $at; then umount $at; fi; done", target);
        }
    }

    [Fact]
    public async Task Nothing_is_removed_from_what_is_mounted_in_a_restored_directory()
    {
        var folder = vault.NewFolder("mounts");
        try
        {
            Commands.Shell("mkdir -p tree/left-out tree/held; echo a > tree/held/a; mount -t tmpfs holdfast-test tree/left-out; echo disk > tree/left-out/file", folder);
            var backup = await vault.BackupAsync(ResticVault.RequestFor(folder, "tree") with { Filter = new() { OneFileSystem = true } });
            Commands.Shell("mkdir -p tree/extra/inside; for at in tree/held tree/extra/inside; do mount -t tmpfs holdfast-test $at; echo disk > $at/file; done; echo gone > tree/gone", folder);
            List<FileIssue> issues = [];

            var result = await RestoreAsync(new() { Tree = backup.Tree, Target = folder, DeleteIn = new(["/tree"]), OnIssue = issue => { lock (issues) issues.Add(issue); } });

            Assert.All((string[])["left-out", "held", "extra/inside"], at => Assert.Equal("disk\n", File.ReadAllText($"{folder}/tree/{at}/file")));
            Assert.False(File.Exists(folder + "/tree/gone"));
            // The backup had nothing of the first: there it is as it should be.
            Assert.Equal(["/tree/extra", "/tree/held"], issues.Select(issue => issue.Path).Order());
            Assert.Equal((1, 2), (result.Deleted, result.Failures));
        }
        finally
        {
            Commands.Shell("for at in tree/*/ tree/extra/inside; do if mountpoint -q $at; then umount $at; fi; done", folder);
        }
    }

    [Fact]
    public async Task A_source_that_was_empty_removes_nothing()
    {
        var folder = vault.NewFolder("empty");
        Directory.CreateDirectory(folder + "/disk"); // Not mounted when it was backed up.
        var backup = await vault.BackupAsync(folder, "disk");
        await File.WriteAllTextAsync(folder + "/disk/file", "there again");

        var result = await RestoreAsync(new() { Tree = backup.Tree, Target = folder, DeleteIn = new(["/disk"]) });

        Assert.Equal((0, 1), (result.Deleted, result.Failures));
        Assert.Equal("there again", await File.ReadAllTextAsync(folder + "/disk/file"));
    }

    [Fact]
    public async Task A_hostile_snapshot_writes_nothing_outside_the_target()
    {
        var (target, outside) = (vault.NewFolder("target"), vault.NewFolder("outside"));
        var content = (await vault.Vault.SaveAsync(BlobKind.Data, "evil"u8.ToArray(), CancellationToken.None)).Id;
        var evil = new Node { Name = "evil", Type = NodeType.File, Mode = 0x1A4, Size = 4, Content = [content] };
        var inner = await SaveAsync(evil);
        // A link out of the target and a directory of the same name; names that climb; a link that is there before.
        Directory.CreateSymbolicLink(target + "/there", outside);
        var root = await SaveAsync(
            evil with { Name = ".." }, evil with { Name = "../up" }, evil with { Name = "a/../../b" },
            new Node { Name = "out", Type = NodeType.SymbolicLink, LinkTarget = outside },
            new Node { Name = "there", Type = NodeType.Directory, Mode = NodeMode.FromLinux(0x41ED), Subtree = inner });
        var twice = await RawAsync($$"""{"nodes":[{"name":"x","type":"symlink","linktarget":"{{outside}}","uid":0,"gid":0,"content":null},{"name":"x","type":"dir","mode":2147484141,"uid":0,"gid":0,"content":null,"subtree":"{{inner}}"}]}""");
        await vault.Vault.FlushAsync(CancellationToken.None);

        var first = await RestoreAsync(new() { Tree = root, Target = target });
        var second = await RestoreAsync(new() { Tree = twice, Target = target });

        Assert.Equal((3, 1), (first.Failures, second.Failures));
        Assert.Empty(Directory.GetFileSystemEntries(outside));
        Assert.Equal("evil", await File.ReadAllTextAsync(target + "/there/evil"));
        Assert.Null(new DirectoryInfo(target + "/there").LinkTarget);
    }

    [Theory]
    [InlineData("--include", "many/7*")]
    [InlineData("--include", "/tree/dir")]
    [InlineData("--exclude", "*[0-9]")]
    [InlineData("--exclude", "/tree/d*/**/large")]
    public async Task Includes_and_excludes_choose_what_restic_would(string option, string pattern)
    {
        var folder = vault.NewFolder("choose");
        SampleTree.Make(folder);
        var backup = await vault.BackupAsync(folder, "tree");
        var snapshot = await vault.SaveSnapshotAsync(backup.Tree, "/tree");
        var (ours, theirs) = (vault.NewFolder("ours"), vault.NewFolder("theirs"));
        vault.Restic("restore", snapshot, "--target", theirs, option, pattern);

        var selection = option == "--include" ? new RestoreSelection { Includes = new([pattern]) } : new RestoreSelection { Excludes = new([pattern]) };
        await RestoreAsync(new() { Tree = backup.Tree, Target = ours, Selection = selection });

        Assert.Equal(Names(theirs), Names(ours));
    }

    [Fact]
    public async Task Progress_counts_bytes_when_they_are_written_and_not_when_they_are_planned()
    {
        var folder = vault.NewFolder("progress");
        Directory.CreateDirectory($"{folder}/tree");
        foreach (var name in (string[])["a", "b", "c"]) File.WriteAllText($"{folder}/tree/{name}", $"progress {name}");
        var backup = await vault.BackupAsync(folder, "tree");
        await vault.Vault.LoadIndexAsync(CancellationToken.None);
        var (restore, doneWhilePlanning) = (new TreeRestore(vault.Vault, TimeProvider.System), 0L);

        await restore.RunAsync(new() { Tree = backup.Tree, Target = vault.NewFolder("counted"), Workers = 1, OnAction = _ => doneWhilePlanning += restore.Meter.Read().BytesDone }, CancellationToken.None);

        var end = restore.Meter.Read();
        Assert.Equal((0, 30, 30, true), (doneWhilePlanning, end.BytesDone, end.TotalBytes, end.TotalsAreKnown));
    }

    private async Task<RestoreResult> RestoreAsync(RestoreRequest request)
    {
        await vault.Vault.LoadIndexAsync(CancellationToken.None);
        return await new TreeRestore(vault.Vault, TimeProvider.System).RunAsync(request, CancellationToken.None);
    }

    private async Task<BlobId> SaveAsync(params Node[] nodes) =>
        (await new Tree([.. nodes.OrderBy(node => node.Name, Comparer<string>.Create(ByteText.Compare))]).SaveAsync(vault.Vault, CancellationToken.None)).Id;

    private async Task<BlobId> RawAsync(string json) => (await vault.Vault.SaveAsync(BlobKind.Tree, System.Text.Encoding.UTF8.GetBytes(json), CancellationToken.None)).Id;

    private async Task<string> TreeWithoutInodesAsync(string folder)
    {
        var backup = await new TreeBackup(vault.Vault, vault.Vault, vault.Chunker, TimeProvider.System).RunAsync(ResticVault.RequestFor(folder, "tree"), CancellationToken.None);
        var text = new System.Text.StringBuilder();
        await AppendAsync(backup.Tree);
        return text.ToString();

        async Task AppendAsync(BlobId id)
        {
            foreach (var node in (await Tree.LoadAsync(vault.Vault, id, CancellationToken.None)).Nodes)
            {
                using var line = TreeJson.Write([node with { Inode = 0, ChangedAt = default, Subtree = null }]);
                text.Append(System.Text.Encoding.UTF8.GetString(line.Written.Span));
                if (node.Subtree is { } subtree) await AppendAsync(subtree);
            }
        }
    }

    private static string List(string folder) => Commands.Run("/bin/bash", ["-e", "-o", "pipefail", "-c", Listing], folder, new Dictionary<string, string> { ["LC_ALL"] = "C" });

    private static string Names(string folder) => Commands.Run("/bin/bash", ["-c", "find . | sort"], folder);

    private static long SectorsOf(string path) => long.Parse(Commands.Run("/usr/bin/stat", ["-c", "%b", path]), System.Globalization.CultureInfo.InvariantCulture);
}
