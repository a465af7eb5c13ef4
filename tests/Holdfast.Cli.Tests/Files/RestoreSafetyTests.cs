using System.Net.Sockets;

namespace Holdfast.Cli.Tests.Files;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RestoreSafetyTests : FileCommandTest
{
    private string[] Mirror => ["restore", $"latest:{Data}", "--target", Data, "--delete"];

    private string[] ToOut => ["restore", $"latest:{Data}", "--target", Scratch["out"]];

    [Theory]
    [InlineData("--exclude", "*.ISO", "true", "own/x.ISO")]
    [InlineData("--exclude", "*.ISO", "mv own moved", "moved/x.ISO")]
    [InlineData("--iexclude", "*.iso", "true", "own/x.ISO")]
    [InlineData("--exclude-larger-than", "5", "echo > own/x.ISO", "own/x.ISO")]
    [InlineData("--exclude-larger-than", "5", "mv own moved", "moved/x.ISO")]
    [InlineData("--exclude-if-present", ".nobackup", "rm own/.nobackup", "own/x.ISO")]
    [InlineData("--exclude-if-present", ".nobackup", "mv own moved", "moved/x.ISO")]
    public async Task Delete_keeps_what_the_backup_skipped(string option, string value, string change, string kept)
    {
        Scratch.Write("data/own/x.ISO", "the only copy");
        Scratch.Write("data/own/.nobackup", "");
        await SucceedsAsync("backup", Data, option, value);
        await ShellAsync($"cd data; {change}; mkdir new; touch new/extra");

        var ran = await SucceedsAsync(Mirror);

        Assert.Contains(kept, FilesIn("data"));
        Assert.False(Directory.Exists($"{Data}/new"));
        Assert.Contains("kept because the backup skipped them: 1", ran.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("touch data/b")]
    [InlineData("ln -s a data/b")]
    [InlineData("ln data/a data/b")]
    public async Task Delete_and_its_dry_run_report_a_directory_with_skipped_files_that_is_in_the_way(string create)
    {
        await ShellAsync(create);
        await SucceedsAsync("backup", Data, "--exclude", "*.iso");
        await ShellAsync("rm data/b; mkdir data/b; touch data/b/x.iso data/b/extra");

        var dryRun = await FailsAsync("restore.incomplete", [.. Mirror, "--dry-run"]);
        Assert.Equal(["extra", "x.iso"], FilesIn("data/b"));
        var ran = await FailsAsync("restore.incomplete", Mirror);

        Assert.Equal(["x.iso"], FilesIn("data/b"));
        Assert.Contains("skipped or excluded files is in the way", dryRun.Error, StringComparison.Ordinal);
        Assert.Contains("skipped or excluded files is in the way", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("touch data/b")]
    [InlineData("ln -s a data/b")]
    [InlineData("ln data/a data/b")]
    public async Task A_restore_and_its_dry_run_replace_a_directory_only_if_it_is_empty(string create)
    {
        await ShellAsync(create);
        await SucceedsAsync("backup", Data);
        Scratch.Write("out/b/own", "the only copy");
        string[] restore = [.. ToOut, "--overwrite", "always"];

        await FailsAsync("restore.would-overwrite", [.. ToOut, "--no-overwrite"]);
        var dryRun = await FailsAsync("restore.incomplete", [.. restore, "--dry-run"]);
        var ran = await FailsAsync("restore.incomplete", restore);

        Assert.Equal(["own"], FilesIn("out/b"));
        Assert.Contains("not empty is in the way", dryRun.Error, StringComparison.Ordinal);
        Assert.Contains("not empty is in the way", ran.Error, StringComparison.Ordinal);

        await ShellAsync("rm out/b/own");
        await SucceedsAsync([.. restore, "--dry-run"]);
        await SucceedsAsync(restore);
        Assert.True(File.Exists(Scratch["out/b"]));
    }

    [Fact]
    public async Task Delete_keeps_more_skipped_files_than_a_snapshot_lists()
    {
        var files = Enumerable
            .Range(0, 450)
            .Select(n => Scratch.Write($"data/big/{n % 230}/{n}", "too large"))
            .ToList();
        await SucceedsAsync("backup", Data, "--exclude-larger-than", "5");
        files.ForEach(file => File.WriteAllText(file, ""));
        var extra = Scratch.Write("data/extra", "");

        await SucceedsAsync(Mirror);

        Assert.Equal(files.Count, FilesIn("data/big").Length);
        Assert.False(File.Exists(extra));
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task Delete_keeps_what_was_unreadable()
    {
        await ShellAsync(
            """
            mkdir data/closed; echo x | tee data/secret data/closed/b; chmod 0 data/secret data/closed
            setpriv --bounding-set=-dac_override,-dac_read_search holdfast backup "$PWD/data" || [ $? = 4 ]
            touch data/extra
            """
        );

        var ran = await SucceedsAsync(Mirror);

        Assert.Contains("is incomplete", ran.Error, StringComparison.Ordinal);
        Assert.Equal(["a", "closed/b", "secret"], FilesIn("data"));
    }

    [Fact]
    public async Task Delete_keeps_sockets_and_what_the_restore_excludes()
    {
        await SucceedsAsync("backup", Data);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint($"{Data}/s"));
        Scratch.Write("data/new/x.log", "");
        Scratch.Write("data/new/y", "");

        await SucceedsAsync([.. Mirror, "--exclude", "*.log"]);

        Assert.Equal(["a", "new/x.log", "s"], FilesIn("data"));
    }

    [Theory]
    [InlineData("cd data; holdfast backup sub", "data")]
    [InlineData("cd data/sub; holdfast backup .", "data/sub")]
    public async Task Delete_keeps_the_excludes_and_siblings_of_a_relative_source(string backup, string target)
    {
        Scratch.Write("data/sub/b", "two");
        await ShellAsync($"{backup} --exclude {Scratch.Write("data/sub/private", "x")}");
        Scratch.Write("data/sub/extra", "");

        await SucceedsAsync("restore", "latest:/", "--target", Scratch[target], "--delete");

        Assert.Equal(["a", "sub/b", "sub/private"], FilesIn("data"));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task Delete_warns_of_a_snapshot_without_a_record_and_keeps_files_older_than_it()
    {
        Scratch.Write("data/big", "too large");
        Scratch.Restic("backup", Data, "--exclude-larger-than", "5", "--time", "2200-01-01 00:00:00");

        var ran = await SucceedsAsync(Mirror);

        Assert.Contains("does not record every file", ran.Error, StringComparison.Ordinal);
        Assert.Equal(["a", "big"], FilesIn("data"));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task Delete_is_refused_for_a_repaired_snapshot_even_if_confirmed()
    {
        Scratch.Restic("backup", Data, "--tag", "hf:repaired");
        Scratch.Write("out/extra", "");

        await FailsAsync("restore.repaired-overwrite", [.. ToOut, "--delete", "--yes"]);

        Assert.Equal(["extra"], FilesIn("out"));
    }

    [Theory]
    [InlineData("n", "extra")]
    [InlineData("y", "a")]
    [Tier(Tier.Integration)]
    public async Task A_terminal_is_asked_before_deleting_without_a_record(string answer, string remaining)
    {
        Scratch.Restic("backup", Data);
        Scratch.Write("out/extra", "");

        await CommandLineRun.OfAsync(WithVault([.. ToOut, "--delete"]), answer, canAsk: true);

        Assert.Equal([remaining], FilesIn("out"));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task Delete_needs_confirmation_for_an_incomplete_snapshot_without_a_record()
    {
        Scratch.Restic("backup", Data, "--exclude", "hf:incomplete=yes");
        Scratch.Write("out/extra", "");

        await FailsAsync("restore.delete-unsafe", [.. ToOut, "--delete"]);
        var declined = await CommandLineRun.OfAsync(WithVault([.. ToOut, "--delete"]), "n", canAsk: true);
        Assert.Contains("only copies", declined.Out, StringComparison.Ordinal);
        Assert.Equal(["extra"], FilesIn("out"));

        await SucceedsAsync([.. ToOut, "--delete", "--yes"]);
        Assert.Equal(["a"], FilesIn("out"));
    }

    [Theory]
    [InlineData("echo edited > a")]
    [InlineData("echo edited > a; ln a twin")]
    [InlineData("ln -s elsewhere a")]
    [InlineData("echo edited > sub")]
    public async Task No_overwrite_changes_nothing_when_anything_is_in_the_way(string obstacle)
    {
        Scratch.Write("data/sub/b", "two");
        await SucceedsAsync("backup", Data);
        await ShellAsync($"mkdir out; cd out; {obstacle}");
        var before = Scratch.Run("ls", "-liR", "out");

        await FailsAsync("restore.would-overwrite", [.. ToOut, "--no-overwrite"]);

        Assert.Equal(before, Scratch.Run("ls", "-liR", "out"));
        Assert.Contains("overwritten: 1", (await SucceedsAsync(ToOut)).Out, StringComparison.Ordinal);
        await SucceedsAsync([.. ToOut, "--no-overwrite"]);
    }

    [Theory]
    [InlineData("n", "edited")]
    [InlineData("y", "one")]
    public async Task A_terminal_is_asked_before_overwriting(string answer, string content)
    {
        await SucceedsAsync("backup", Data);
        var file = Scratch.Write("out/a", "edited");

        await CommandLineRun.OfAsync(WithVault(ToOut), answer, canAsk: true);

        Assert.Equal(content, await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_resumed_job_may_overwrite_its_own_partial_files()
    {
        await SucceedsAsync("backup", Data);
        var restore = WithVault([.. ToOut, "--no-overwrite"]);
        Dictionary<string, string> variables = new() { ["HOLDFAST_ATTEMPT"] = "1" };
        var first = await CommandLineRun.OfAsync(restore, environment: variables.GetValueOrDefault);
        variables["HOLDFAST_CHECKPOINT"] = first.Lines[0]["##holdfast checkpoint ".Length..];
        var file = Scratch.Write("out/a", "o");

        await CommandLineRun.OfAsync(restore, environment: variables.GetValueOrDefault);

        Assert.Equal("one", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task The_existing_parents_of_a_selected_file_are_not_changed()
    {
        Scratch.Write("data/private/b", "two");
        Scratch.Write("data/linked/b", "two");
        await SucceedsAsync("backup", Data);
        await ShellAsync("mkdir -p out/private; chmod 700 out/private; ln -s private out/linked");

        await SucceedsAsync([.. ToOut, "--include", "/private/b"]);
        await FailsAsync("restore.incomplete", [.. ToOut, "--include", "/linked/b"]);

        Assert.Equal("700\n", Scratch.Run("stat", "-c%a", "out/private"));
        Assert.Equal("private", new FileInfo(Scratch["out/linked"]).LinkTarget);
    }

    [Fact]
    public async Task A_followed_symlink_is_not_replaced_and_can_be_restored_through()
    {
        var link = File.CreateSymbolicLink(Scratch["link"], "data").FullName;
        await SucceedsAsync("backup", link + "/");
        File.Delete($"{Data}/a");

        await FailsAsync("restore.incomplete", "restore", $"latest:{Scratch.Folder}", "--target", Scratch.Folder);
        await SucceedsAsync("restore", $"latest:{link}", "--target", link + "/");

        Assert.Equal(["a"], FilesIn("data"));
    }

    [Fact]
    public async Task A_latest_snapshot_that_missed_everything_does_not_truncate_a_file()
    {
        await FailsAsync("backup.source-empty", "backup", "--stdin", "--stdin-filename", "a");

        await FailsAsync("restore.latest-empty", "restore", "latest", "--target", Data);
        await FailsAsync("restore.latest-empty", "dump", "latest", "/a", "--target", $"{Data}/a");
        var byId = await SucceedsAsync("restore", FilesIn("vault/snapshots")[0], "--target", Scratch["out"]);

        Assert.Equal("one", await File.ReadAllTextAsync($"{Data}/a"));
        Assert.Contains("the snapshot is incomplete", byId.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_selection_that_matches_nothing_is_reported()
    {
        await SucceedsAsync("backup", Data);

        await FailsAsync("restore.no-match", [.. ToOut, "--include", "/typo"]);
        await FailsAsync("restore.no-match", [.. ToOut, "--exclude", "*"]);
        await FailsAsync("usage.invalid", [.. ToOut, "--include", ""]);
        var partly = await FailsAsync("restore.partial-match", [.. ToOut, "--include", "/typo", "--iinclude", "A"]);

        Assert.Contains("matches '/typo'.", partly.Error, StringComparison.Ordinal);
        Assert.Contains("No files match", (await SucceedsAsync("find", "typo")).Error, StringComparison.Ordinal);
    }

    private string[] WithVault(string[] arguments) =>
        [.. arguments, "--vault", Scratch.Vault, "--password-file", Scratch.Write("password", "secret")];
}
