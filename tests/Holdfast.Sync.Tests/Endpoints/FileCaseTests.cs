using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class FileCaseTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose() => _sync.Dispose();

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task Case04_A_full_destination_keeps_its_originals_and_copying_resumes_when_there_is_space()
    {
        using var disk = new TestMount(B.Root, "32m");
        B.Excludes = A.Excludes = ["ballast"];
        A.Write("report", "original");
        await _sync.SyncAsync(SyncRule.Mirror);
        B.WriteRandom("ballast", 24 << 20, 1);
        A.WriteRandom("report", 12 << 20, 2);
        A.Write("small", "fits");

        await using var running = _sync.Watch(SyncRule.Mirror);
        await running.UntilAsync(
            () => running.Status.Failures.Any(failure => failure.Code == "sync.no-space"),
            "the error"
        );
        await running.UntilAsync(
            () => B.Read("small") == "fits" && B.Partials().Length == 0,
            "the small file and no litter"
        );
        Assert.Equal("original", B.Read("report"));

        B.Delete("ballast");
        await running.UntilAsync(() => A.List().SequenceEqual(B.List()), "the large file");
    }

    [Fact]
    public async Task Case09_A_change_that_keeps_size_and_mtime_arrives_and_a_new_ctime_alone_does_not()
    {
        A.Write("edited", "before");
        A.Write("linked", "same");
        await _sync.SyncAsync(SyncRule.MultiWay);

        await A.ShellAsync(
            "touch -r edited ../time; printf 'after!' > edited; touch -r ../time edited; ln linked ../link"
        );
        B.Write("linked", "edited at b");
        var status = await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(("after!", "edited at b", 0), (B.Read("edited"), A.Read("linked"), status.Totals.Conflicts));
    }

    [Fact]
    public async Task Case12_A_folder_replaced_by_a_symlink_deletes_nothing_through_the_link()
    {
        _sync.C.Write("one", "outside");
        A.Write("folder/one", "inside");
        A.Write("other/one", "inside");
        await _sync.SyncAsync(SyncRule.Mirror);

        await A.ShellAsync("rm -r folder other/one; ln -s ../c folder");
        B.Wrap = endpoint => new InterceptedEndpoint(endpoint)
        {
            BeforeApply = _ =>
            {
                if (
                    new DirectoryInfo(B["other"]) is not { Exists: true, LinkTarget: null }
                    || !File.Exists(B["other/one"])
                )
                    return;
                B.Move("other", "../moved");
                Directory.CreateSymbolicLink(B["other"], "../c");
            },
        };
        await SyncFixture.RunAsync(_sync.Options(SyncRule.Mirror) with { Brake = new() { Enabled = false } });

        Assert.Equal("outside", _sync.C.Read("one"));
        Assert.Equal("../c", new FileInfo(B["folder"]).LinkTarget);
    }

    [Fact]
    public async Task Case15_A_file_that_keeps_changing_never_arrives_mixed_and_holds_up_no_other()
    {
        var content = new byte[12 << 20];
        A.Write("busy", content);
        await using var running = _sync.Watch(SyncRule.Mirror);
        using (var file = File.OpenHandle(A["busy"], access: FileAccess.Write, share: FileShare.ReadWrite))
        {
            for (var i = 0; i < 5; i++)
            {
                A.Write($"small{i}", "arrived");
                await running.UntilAsync(() => RewriteAndCheck() && B.Read($"small{i}") == "arrived", "a small file");
            }

            bool RewriteAndCheck()
            {
                Array.Fill(content, (byte)(content[0] + 1));
                RandomAccess.Write(file, content, 0);
                if (File.Exists(B["busy"]) && File.ReadAllBytes(B["busy"]) is var copy)
                    Assert.Equal(content.Length, copy.AsSpan().Count(copy[0]));
                return true;
            }
        }

        await running.UntilAsync(() => A.List().SequenceEqual(B.List()), "the last version");
    }

    [Fact]
    public async Task Case17_Names_that_differ_in_case_or_Unicode_form_keep_their_bytes()
    {
        await A.ShellAsync(
            """
            mkdir a a.d 'a b'
            for n in Readme README $'caf\xc3\xa9' $'cafe\xcc\x81' $'\xff\xfe' $'new\nline' a/x a.d/x 'a b/x' a0; do echo "$n" > "$n"; done
            """
        );

        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(await A.DumpAsync(), await B.DumpAsync());
        Assert.Equal(0, (await _sync.SyncAsync(SyncRule.MultiWay)).Totals.Changes);
        await Shell.RunAsync(_sync.Root, "rm -r a b");
    }

    /// <summary>Like many shares, exFAT through FUSE also lacks rename flags, links, owners, xattrs and exact times.</summary>
    [RootFact]
    [Tier(Tier.Integration)]
    public async Task Case17_A_destination_that_ignores_case_reports_collisions_and_sends_no_loss_back()
    {
        await Shell.RunAsync(
            _sync.Root,
            """
            truncate -s 64M exfat.img; mkfs.exfat exfat.img; loop=$(losetup --find --show exfat.img)
            trap 'losetup --detach $loop' EXIT; mount.exfat-fuse $loop b > /dev/null 2>&1
            """
        );
        try
        {
            A.Write("Readme", "first");
            A.WriteRandom("folder/large", 3 << 20, 1);
            await A.ShellAsync("chown 12:34 Readme; setfattr -n user.tag -v x Readme; chmod 640 folder/large");
            var first = await _sync.SyncAsync(SyncRule.MultiWay);
            A.Write("README", "second");
            await A.ShellAsync("echo more >> folder/large");
            var before = await A.DumpAsync();

            var second = await SyncFixture.RunAsync(_sync.Options(SyncRule.MultiWay));
            var third = await SyncFixture.RunAsync(_sync.Options(SyncRule.MultiWay));

            Assert.Contains(first.Failures, failure => failure.Code == "sync.metadata-lost");
            Assert.Equal("sync.name-collision", Assert.Single(second.Failures, failure => !failure.IsWarning).Code);
            Assert.InRange(second.BytesTransferred, 1, 64 << 10);
            Assert.Equal(A.List().Where(line => !line.StartsWith("README", StringComparison.Ordinal)), B.List());
            Assert.Equal((0, before), (third.Totals.Changes, await A.DumpAsync()));

            B.Write("Readme", "edited there");
            await SyncFixture.RunAsync(_sync.Options(SyncRule.MultiWay));
            Assert.Equal(
                "edited there 12:34 x",
                await A.ShellAsync(
                    "echo $(cat Readme) $(stat -c %u:%g Readme) $(getfattr --only-values -n user.tag Readme)"
                )
            );

            await A.ShellAsync("rm README; mv folder/large folder/LARGE");
            var renamed = await _sync.SyncAsync(SyncRule.MultiWay);
            Assert.Equal(A.List(), B.List());
            Assert.InRange(renamed.BytesTransferred, 0, 64 << 10);
        }
        finally
        {
            await Shell.RunAsync(_sync.Root, "umount --lazy b");
        }
    }

    [Fact]
    public async Task Case18_Empty_files_zeros_holes_and_a_zeroed_tail_arrive_exactly()
    {
        foreach (var name in "empty zeros tail punched".Split(' '))
            A.WriteRandom(name, 3 << 20, name.Length);
        await _sync.SyncAsync(SyncRule.Mirror);

        await A.ShellAsync(
            """
            : > empty; head -c 3M /dev/zero > zeros; truncate -s 1000001 tail; truncate -s 3M tail
            fallocate --punch-hole -o 4096 -l 2M punched; truncate -s 1G sparse; echo end >> sparse; : > new
            """
        );
        await SyncFixture.RunAsync(_sync.Options(SyncRule.Mirror) with { Brake = new() { Enabled = false } });

        await A.ShellAsync(
            """
            for f in empty zeros tail punched new; do cmp $f ../b/$f; done
            cmp -i 1023M sparse ../b/sparse; [ "$(stat -c %b ../b/sparse)" -lt 100 ]
            """
        );
    }

    [Fact]
    public async Task Case19_Replacing_one_of_two_hard_linked_names_leaves_the_other()
    {
        await A.ShellAsync("echo shared > one; ln one two; ln one three");
        await _sync.SyncAsync(SyncRule.MultiWay);
        Assert.Equal(await A.DumpAsync(), await B.DumpAsync());

        await A.ShellAsync("echo replaced > new; mv new one");
        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(("replaced\n", "shared\n"), (B.Read("one"), B.Read("two")));
        await B.ShellAsync("[ two -ef three ]");
        Assert.Equal(0, (await _sync.SyncAsync(SyncRule.MultiWay)).Totals.Changes);
    }

    [Fact]
    public async Task Metadata_makes_a_round_trip_and_a_default_ACL_does_not_leak_in()
    {
        await B.ShellAsync("setfacl -d -m u:4321:rwx .");
        await A.ShellAsync(
            """
            mkdir -p dir/closed; echo x > dir/file; echo y > dir/closed/plain; ln -s 'no such' link; echo z > tool
            if [ $EUID = 0 ]; then chown -h 1234:2345 dir dir/file link tool; fi
            setfattr -n user.tag -v 0x00ff dir dir/file; setfacl -m u:77:r dir/file; setfacl -d -m g:88:rx dir
            chmod 4755 tool; chmod 555 dir/closed; touch -h -d '1960-01-02 03:04:05.123456789' link dir dir/file
            """
        );

        await _sync.SyncAsync(SyncRule.MultiWay);
        Assert.Equal(await A.DumpAsync(), await B.DumpAsync());
        Assert.Equal(Directory.GetLastWriteTimeUtc(A["dir"]), Directory.GetLastWriteTimeUtc(B["dir"]));

        await B.ShellAsync(
            "setfacl -b dir/file; setfattr -x user.tag dir; chmod 700 tool; echo more >> dir/closed/plain"
        );
        await _sync.SyncAsync(SyncRule.MultiWay);
        Assert.Equal(await B.DumpAsync(), await A.DumpAsync());
        Assert.Equal(0, (await _sync.SyncAsync(SyncRule.MultiWay)).Totals.Changes);
        await Shell.RunAsync(_sync.Root, "chmod u+w ?/dir/closed");
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_nested_mount_is_synced_and_its_files_survive_when_it_disappears()
    {
        Directory.CreateDirectory(B["disk"]);
        using var disk = new TestMount(B["disk"]);
        A.Write("disk/file", "one");
        A.WriteRandom("moving", 100_000, 1);
        await _sync.SyncAsync(SyncRule.MultiWay);
        A.Write("disk/file", "two");
        A.Move("moving", "disk/moved");
        await _sync.SyncAsync(SyncRule.MultiWay);
        var before = A.List();
        Assert.Equal(before, B.List());
        Assert.Contains(await B.VersionsAsync(), version => version.Path == SyncPath.Parse("disk/file"));

        disk.Unmount();
        A.Write("disk/new", "must not go into the bare mount point");
        var status = await SyncFixture.RunAsync(
            _sync.Options(SyncRule.MultiWay) with
            {
                Brake = new() { Enabled = false },
            }
        );

        Assert.Contains(status.Failures, failure => failure.Code == "sync.unmounted");
        Assert.Empty(before.Except(A.List()));
        Assert.Empty(Directory.GetFileSystemEntries(B["disk"]));
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_mount_that_hides_files_deletes_none_and_is_accepted_once_it_has_them()
    {
        A.Write("disk/folder/file", "hidden");
        await _sync.SyncAsync(SyncRule.Mirror);
        using var disk = new TestMount(A["disk"]);
        Directory.CreateDirectory(A["disk/folder"]);

        var status = await SyncFixture.RunAsync(
            _sync.Options(SyncRule.Mirror) with
            {
                Brake = new() { Enabled = false },
            }
        );
        Assert.Contains(status.Failures, failure => failure.Code == "sync.mounted-over");
        Assert.Equal("hidden", B.Read("disk/folder/file"));

        A.Write("disk/folder/file", "on the new disk");
        A.Write("disk/new", "new");
        await _sync.SyncAsync(SyncRule.Mirror);
        Assert.Equal(A.List(), B.List());
    }

    [Fact]
    public async Task Many_names_of_one_file_are_linked_changed_and_deleted_without_an_echo()
    {
        const string Names = "find [0-9]* -samefile 0/0 -printf '%p %m\\n' | sort; find [0-9]* | wc -l";
        await A.ShellAsync(
            "mkdir 0; echo x > 0/0; for i in {1..39}; do ln 0/0 0/$i; done; for i in {1..29}; do cp -al 0 $i; done"
        );

        foreach (var change in "true;chmod 600 0/0;rm -r 1?".Split(';'))
        {
            await A.ShellAsync(change);
            await _sync.SyncAsync(SyncRule.MultiWay);

            Assert.Equal(await A.ShellAsync(Names), await B.ShellAsync(Names));
            Assert.Equal(0, (await _sync.SyncAsync(SyncRule.MultiWay)).Totals.Changes);
        }
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_read_only_source_is_synced_and_a_special_file_is_reported()
    {
        using var disk = new TestMount(A.Root);
        await A.ShellAsync("echo x > file; mkfifo pipe; mount -o remount,ro .");

        var status = await _sync.SyncAsync(SyncRule.Mirror);

        Assert.Equal("sync.special-file", Assert.Single(status.Failures).Code);
        Assert.Equal("x\n", B.Read("file"));
        Assert.Single(B.List());
    }
}
