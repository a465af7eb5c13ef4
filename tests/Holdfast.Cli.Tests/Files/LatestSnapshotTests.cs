using System.Collections.Immutable;
using System.Security.Cryptography;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Tests.Files;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class LatestSnapshotTests : FileCommandTest
{
    private string Latest => $"latest:{Data}";

    private string Content => File.ReadAllText($"{Data}/a");

    [Fact]
    public async Task A_suspect_snapshot_stops_whatever_uses_its_data_and_names_the_good_one()
    {
        var (good, suspect) = await EncryptAsync();
        Scratch.Write("data/a", "repaired by hand");

        string[][] commands =
        [
            ["restore", Latest, "--target", Data],
            ["restore", "latest", "--target", Scratch["out"], "--dry-run"],
            ["dump", "latest", $"{Data}/a"],
            ["export", "latest", "--format", "raw", "--target", Scratch["disk"]],
        ];
        foreach (var command in commands)
            Assert.Matches(
                $"{suspect} .* good snapshot is {good}",
                (await FailsAsync("restore.latest-suspect", command)).Error
            );
        Assert.EndsWith("[restore.latest-suspect]", (await RunJobAsync(job => job)).Reason);

        Assert.Equal("repaired by hand", Content);
        Assert.False(Path.Exists(Scratch["out"]));
        await SucceedsAsync("restore", suspect, "--target", Scratch["out"]);
    }

    [Fact]
    public async Task A_dump_over_a_file_takes_this_machines_snapshot()
    {
        await BackUpAsync(Data);
        await BackUpOnAsync("web2");

        await SucceedsAsync("dump", "latest", $"{Data}/a", "--target", $"{Data}/a");

        Assert.Equal("one", Content);
    }

    [Fact]
    public async Task Other_work_goes_on_with_a_suspect_snapshot()
    {
        var (good, suspect) = await EncryptAsync();

        Assert.Contains(suspect, (await SucceedsAsync("snapshots", "latest")).Out);
        await SucceedsAsync("ls", Latest);
        await SucceedsAsync("diff", good, "latest");
        await SucceedsAsync("vault", "check");
        await SucceedsAsync("tag", "--add", "seen", "latest");
        await SucceedsAsync("vault", "forget", "latest");

        Assert.Contains(good, (await SucceedsAsync("snapshots", "latest")).Out);
    }

    [Fact]
    public async Task An_accepted_change_stops_nothing()
    {
        await EncryptAsync();

        await SucceedsAsync("backup", Data, "--accept-change");

        await SucceedsAsync("restore", Latest, "--target", Scratch["out"]);
    }

    [Fact]
    public async Task A_dump_that_failed_stops_and_is_not_passed_over()
    {
        string[] backup = ["backup", "--stdin", "--stdin-filename", "db.sql", "--min-size", "10"];
        await Scratch.RunWithAsync("a dump that is long enough", backup);
        var good = (await SucceedsAsync("snapshots")).Lines[1][..8];
        await Scratch.RunWithAsync("error", backup);

        var ran = await FailsAsync("restore.latest-empty", "dump", "latest", "/db.sql", "--target", Scratch["dump"]);

        Assert.Contains($"good snapshot is {good}", ran.Error);
        Assert.False(Path.Exists(Scratch["dump"]));
    }

    [Fact]
    public async Task A_missed_source_stops_only_a_restore_that_includes_it()
    {
        var other = Path.GetDirectoryName(Scratch.Write("other/b", "two"))!;
        await SucceedsAsync("backup", Data, other);
        Directory.Delete(other, recursive: true);
        Scratch.Write("data/a", "newer");
        await Scratch.RunAsync("backup", Data, other);

        await FailsAsync("restore.latest-empty", "restore", "latest", "--target", Scratch["out"]);
        await FailsAsync("restore.latest-empty", "restore", $"latest:{other}", "--target", Scratch["out"]);
        await SucceedsAsync("restore", "latest", "--exclude", other, "--target", Scratch["excluded"]);
        await SucceedsAsync("restore", "latest", "--include", $"{Data}/a", "--target", Scratch["included"]);
        await SucceedsAsync("restore", Latest, "--target", Scratch["out"]);

        Assert.Equal("newer", File.ReadAllText(Scratch["out/a"]));
        await SucceedsAsync("dump", "latest", $"{Data}/a", "--target", Scratch["dump"]);
        Assert.Equal("newer", File.ReadAllText(Scratch["dump"]));
    }

    [Fact]
    public async Task A_backup_without_some_unreadable_files_is_the_latest_and_the_restore_lists_them()
    {
        await BackUpAsync(Data);
        var id = await BackUpAsync(Data, saved => saved with { Facts = saved.Facts with
                {
                    IsIncomplete = true,
                    Coverage = new() { Tree = saved.Tree.ToShortString(), Skipped = [$"{Data}/secret"] },
                } });

        var ran = await SucceedsAsync("restore", Latest, "--target", Scratch["out"]);

        Assert.Contains($"in snapshot {id}: {Data}/secret", ran.Error);
    }

    [Fact]
    public async Task A_directory_selects_the_newest_snapshot_that_has_it()
    {
        var reports = Path.GetDirectoryName(Scratch.Write("data/reports/q1", "first"))!;
        await BackUpAsync(Data);
        Directory.Delete(reports, recursive: true);
        var without = await BackUpAsync(Data);
        await BackUpAsync(Scratch.Write("other/b", "two"));

        var whole = await SucceedsAsync("restore", Latest, "--target", Scratch["out"]);
        var deleted = await SucceedsAsync("restore", $"latest:{reports}", "--target", reports);

        Assert.Equal(["a"], FilesIn("out"));
        Assert.Equal("", whole.Error);
        Assert.Equal(["q1"], FilesIn("data/reports"));
        Assert.Contains(without, deleted.Error);
        await FailsAsync("snapshot.path-not-found", "restore", $"{Latest}/typo", "--target", Scratch["none"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restore_over_existing_files_takes_this_machine_s(bool namesDirectory)
    {
        await BackUpAsync(Data);
        await BackUpOnAsync("web2");

        await SucceedsAsync(
            "restore",
            namesDirectory ? Latest : "latest",
            "--target",
            namesDirectory ? Data : "/",
            "--include",
            "a"
        );
        await SucceedsAsync("restore", Latest, "--target", Scratch["new"]);

        Assert.Equal(("one", "web2"), (Content, File.ReadAllText(Scratch["new/a"])));
    }

    [Fact]
    public async Task A_new_host_takes_the_only_history_and_refuses_to_guess_among_several()
    {
        await BackUpOnAsync("web1");
        Scratch.Write("data/a", "default");
        await SucceedsAsync("restore", Latest, "--target", Data);
        Assert.Equal("web1", Content);
        await BackUpOnAsync("web2");
        Scratch.Write("data/a", "present");

        Assert.Matches(
            "web2.*web1",
            (await FailsAsync("restore.latest-ambiguous", "restore", Latest, "--target", Data)).Error
        );
        Assert.Equal("present", Content);
        await SucceedsAsync("restore", Latest, "--target", Data, "--host", "web1");
        Assert.Equal("web1", Content);
    }

    [Fact]
    public async Task A_job_that_has_moved_to_another_node_does_not_give_this_node_s_older_backup()
    {
        await BackUpAsync(Data, saved => saved with { Hostname = "nightly" });
        await BackUpAsync(Data, saved => saved with { Hostname = "nightly", Facts = saved.Facts with { Node = "b" } });

        await FailsAsync("restore.latest-ambiguous", "restore", Latest, "--target", Data);
    }

    [Fact]
    public async Task A_role_s_disk_is_one_machine_on_every_node()
    {
        foreach (var node in (string[])["a", "b"])
        {
            Scratch.Write("data/a", node);
            await BackUpAsync(Data, saved => OnDisk(saved, node));
        }

        Scratch.Write("data/a", "present");
        await SucceedsAsync("restore", Latest, "--target", Data);

        Assert.Equal("b", Content);
    }

    [Fact]
    public async Task A_job_skips_what_its_cluster_has_abandoned_and_says_so()
    {
        await BackUpAsync(Data, saved => OnDisk(saved, "a"));
        var point = TimeProvider.System.GetUtcNow();
        Scratch.Write("data/a", "rejected");
        var rejected = await BackUpAsync(Data, saved => OnDisk(saved, "a"));
        Cluster.Settings.RecoveryFork[] forks =
        [
            new(["volume:shop/data"], point) { At = TimeProvider.System.GetUtcNow() },
        ];

        Assert.True((await RunJobAsync(job => job with { Cluster = "other", Forks = forks })).Completed);
        Assert.Equal("rejected", Content);
        var result = await RunJobAsync(job => job with { Cluster = "c1", Forks = forks });

        Assert.True(result.Completed, result.Reason);
        Assert.Equal("one", Content);
        Assert.Matches($"{rejected} .* is skipped", result.Reason);
    }

    [Fact]
    public async Task A_fork_that_any_later_snapshot_repeats_counts_without_a_cluster()
    {
        var good = await BackUpAsync(Data, saved => OnDisk(saved, "a"));
        var point = TimeProvider.System.GetUtcNow();
        var rejected = await BackUpAsync(Data, saved => OnDisk(saved, "a"));
        Model.Points.Fork fork = new("volume:shop/data", point, TimeProvider.System.GetUtcNow());
        SnapshotFacts facts = new() { Cluster = "c1", Forks = [fork] };
        await BackUpAsync(Scratch.Write("other/b", "two"), saved => saved with { Facts = facts });

        var ran = await SucceedsAsync("restore", Latest, "--target", Scratch["out"]);

        Assert.Contains(good, ran.Out);
        Assert.Matches($"{rejected}.* skipped because a recovery has gone back", ran.Error);
    }

    [Fact]
    public async Task What_is_left_of_a_repaired_snapshot_is_written_and_the_command_fails()
    {
        await BackUpAsync(Data, saved => saved with { Tags = [ReservedTags.Repaired] });

        await FailsAsync("restore.snapshot-repaired", "restore", Latest, "--target", Scratch["out"]);
        await FailsAsync("restore.snapshot-repaired", "dump", "latest", $"{Data}/a", "--target", Scratch["dump"]);

        Assert.Equal(("one", "one"), (File.ReadAllText(Scratch["out/a"]), File.ReadAllText(Scratch["dump"])));
    }

    private static Snapshot OnDisk(Snapshot saved, string node) =>
        saved with
        {
            Hostname = $"job-{node}",
            Facts = saved.Facts with { Cluster = "c1", Node = node, Volumes = ["shop/data"], Rest = SnapshotRest.None },
        };

    private async Task BackUpOnAsync(string machine)
    {
        Scratch.Write("data/a", machine);
        await BackUpAsync(Data, saved => saved with { Hostname = machine, Facts = saved.Facts with { Node = null } });
    }

    private async Task<(string Good, string Suspect)> EncryptAsync()
    {
        var files = Enumerable.Range(0, 30).Select(n => Scratch.Write($"data/{n}", $"{n}".PadRight(20_000))).ToList();
        await BackUpAsync(Data);
        var good = await BackUpAsync(Data);
        files.ForEach(file => File.WriteAllBytes(file, RandomNumberGenerator.GetBytes(20_000)));
        return (good, await BackUpAsync(Data));
    }

    private Task<WorkerMessage.Result> RunJobAsync(Func<WorkerAssignment, WorkerAssignment> change)
    {
        var properties = ImmutableSortedDictionary<string, PropertyValue>
            .Empty.Add("vault", PropertyValue.Of(Scratch.Vault))
            .Add("password-file", PropertyValue.Of(Scratch.Write("password", "secret")))
            .Add("snapshot", PropertyValue.Of(Latest))
            .Add("target", PropertyValue.Of(Data))
            .Add("overwrite", PropertyValue.Of("on"));
        var assignment = change(new JobOfTest("restore", properties).Begin("a", 1).Assignment);
        return new WorkerInProcess("restore", assignment, snapshot => new(snapshot, Granted: true)).ResultAsync();
    }
}
