namespace Holdfast.Cli.Tests.Files;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class MissedSourceTests : FileCommandTest
{
    private const string CacheTag = "Signature: 8a477f597d28d172789f06886806bc55";
    private const string Missed = "backup.source-empty";

    [Theory]
    [InlineData("mkdir data")]
    [InlineData("mkdir -p data/lost+found")]
    [InlineData("mkdir data; touch data/not-mounted")]
    [InlineData("ln -s away data")]
    [InlineData("ln -s nowhere data")]
    public async Task A_source_that_lost_its_data_fails_every_time_and_the_good_snapshot_stays(string replacement)
    {
        string[] backup = ["backup", Data, Scratch.Write("other/b", "two")];
        await SucceedsAsync(backup);
        await ShellAsync($"mv data away; {replacement}");

        await FailsAsync(Missed, backup);
        await FailsAsync(Missed, [.. backup, "--force"]);
        await SucceedsAsync("vault", "forget", "--keep-last", "1");

        Assert.Contains($"{Data}/a", (await SucceedsAsync("find", "a")).Lines);
        Assert.Contains("(incomplete)", (await SucceedsAsync("snapshots")).Out, StringComparison.Ordinal);
        var restore = await FailsAsync("restore.latest-empty", "restore", "latest", "--target", Scratch["out"]);
        Assert.Contains($"no usable data from {Data}", restore.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_emptied_source_inside_another_is_noticed()
    {
        var file = Scratch.Write("data/disk/b", "two");
        await SucceedsAsync("backup", Data, $"{Data}/disk");
        File.Delete(file);

        var ran = await FailsAsync(Missed, "backup", Data, $"{Data}/disk");

        Assert.Contains($"{Data}/disk is empty", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_relative_snapshot_by_restic_is_a_baseline_and_restic_reads_the_marked_one()
    {
        Scratch.Restic("backup", "data", "--host", "web");
        File.Delete($"{Data}/a");

        await FailsAsync(Missed, "backup", Data, "--host", "web");

        Assert.Contains("hf:incomplete=yes", Scratch.Restic("snapshots", "--json"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Allowing_empty_once_makes_it_the_baseline()
    {
        await SucceedsAsync("backup", Data);
        File.Delete($"{Data}/a");

        Assert.Empty((await SucceedsAsync("backup", Data, "--allow-empty")).Error);
        Assert.Contains("is empty", (await SucceedsAsync("backup", Data)).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--exclude", "data")]
    [InlineData("--iexclude", "A")]
    [InlineData("--exclude-larger-than", "1")]
    [InlineData("--exclude-if-present", ".nobackup")]
    public async Task Excluding_everything_fails_the_first_backup(string option, string value)
    {
        Scratch.Write("data/.nobackup", "");

        await FailsAsync(Missed, "backup", Data, option, value, "--dry-run");
        await FailsAsync(Missed, "backup", Data, option, value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_content_of_a_marker_file_does_not_pass_for_the_data_that_it_excludes(bool hadData)
    {
        if (hadData)
            await SucceedsAsync("backup", Data, "--exclude-caches");

        Scratch.Write("data/CACHEDIR.TAG", CacheTag);

        await FailsAsync(Missed, "backup", Data, "--exclude-caches");
    }

    [Fact]
    public async Task A_marked_source_among_others_fails_only_if_its_data_was_saved_before()
    {
        Scratch.Write("cache/CACHEDIR.TAG", CacheTag);
        Scratch.Write("cache/b", "two");
        Scratch.Write("other/c", "three");
        string[] backup = ["backup", Data, Scratch["cache"], Scratch["other"], "--exclude-caches"];

        await SucceedsAsync(backup);
        await SucceedsAsync(backup);

        Scratch.Write("data/CACHEDIR.TAG", CacheTag);
        await FailsAsync(Missed, backup);
    }

    [Fact]
    public async Task One_source_may_be_excluded_by_its_name_but_not_by_that_of_its_parent()
    {
        Scratch.Write("cache/app/b", "two");

        await SucceedsAsync("backup", Data, Scratch["cache/app"], "--exclude", "app");
        await FailsAsync(Missed, "backup", Data, Scratch["cache/app"], "--exclude", "cache");
    }

    [Fact]
    public async Task A_symlink_needs_a_trailing_slash_or_its_target_among_the_sources()
    {
        var link = File.CreateSymbolicLink(Scratch["link"], "data").FullName;

        await FailsAsync(Missed, "backup", link);
        await SucceedsAsync("backup", link, Data);
        await SucceedsAsync("backup", link + "/");

        Assert.Contains($"{link}/a", (await SucceedsAsync("ls", "latest", "--path", link + "/")).Lines);
    }

    [Fact]
    public Task A_missing_path_in_a_list_fails_even_when_empty_is_allowed() =>
        FailsAsync(
            "backup.incomplete",
            "backup",
            Data,
            "--allow-empty",
            "--files-from",
            Scratch.Write("list", Scratch["gone"])
        );

    [Fact]
    public Task An_image_of_size_zero_is_refused() =>
        FailsAsync(Missed, "backup", "--image", Scratch.Write("disk", ""));

    [Fact]
    public async Task A_dump_that_shrinks_is_a_warning_and_one_below_its_minimum_fails()
    {
        await SucceedsAsync("backup", "--min-size", "1k", "--stdin-from-command", "--", "seq", "1000");

        await FailsAsync(Missed, "backup", "--min-size", "1k", "--stdin-from-command", "--", "echo", "denied");
        var shrunk = await SucceedsAsync("backup", "--stdin-from-command", "--", "echo", "denied");

        Assert.Contains("shrank from", shrunk.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Empty_input_fails_and_the_post_command_is_told()
    {
        string[] backup = ["backup", "--stdin", "--post-command", $"echo $HOLDFAST_RESULT >> {Scratch["told"]}"];

        await FailsAsync(Missed, backup);
        await SucceedsAsync([.. backup, "--allow-empty"]);

        Assert.Equal("failed\nok\n", await File.ReadAllTextAsync(Scratch["told"]));
    }

    [Theory]
    [InlineData("echo half; exit 1")]
    [InlineData("echo half; kill -9 $$")]
    public async Task A_failing_command_leaves_no_snapshot(string script)
    {
        await FailsAsync("backup.command-failed", "backup", "--stdin-from-command", "--", "sh", "-c", script);

        Assert.Empty(FilesIn("vault/snapshots"));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task The_command_runs_after_the_pre_command_and_its_output_is_saved()
    {
        var dump = Scratch["dump"];

        await SucceedsAsync(
            "backup",
            "--pre-command",
            $"echo rows > {dump}",
            "--stdin-from-command",
            "--",
            "head",
            "-n",
            "1",
            dump
        );

        Assert.Equal("rows\n", Scratch.Restic("dump", "latest", "stdin"));
    }
}
