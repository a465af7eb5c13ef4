using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncUndoTests : IDisposable
{
    private readonly TempDirectory _work = new("hf-sync-");

    public SyncUndoTests() => Directory.CreateDirectory(A);

    private string A => Path.Join(_work.Path, "a");

    private string B => Path.Join(_work.Path, "b");

    private string Copy => File.ReadAllText(Path.Join(B, "file"));

    public void Dispose() => _work.Dispose();

    [Fact]
    public async Task The_last_run_is_the_last_that_changed_the_folder_even_if_it_kept_nothing()
    {
        await SendAsync("one", "two");
        await File.WriteAllTextAsync(Path.Join(A, "other"), "new");
        await SendAsync("two");

        await RefusedAsync(3, "sync.version-not-found", "--last");

        await SendAsync("three");
        await CommandLineRun.OfAsync(["sync", "run", A, B]);
        Assert.Equal((0, "two"), ((await UndoAsync("--last")).Exit, Copy));
    }

    [Fact]
    public async Task A_run_that_cannot_remove_the_mark_of_the_last_run_changes_nothing()
    {
        await SendAsync("one", "two");
        var mark = Path.Join(B, ".holdfast/last-run");
        File.Delete(mark);
        Directory.CreateDirectory(mark); // Not even root can unlink a directory.
        await File.WriteAllTextAsync(Path.Join(A, "file"), "three");

        var ran = await CommandLineRun.OfAsync(["sync", "run", A, B]);

        Assert.Equal((4, "two"), (ran.Exit, Copy));
        Assert.Contains("last-run cannot be replaced", ran.Out + ran.Error, StringComparison.Ordinal);
        Directory.Delete(mark);
        await SendAsync("three");
        Assert.Equal((0, "two"), ((await UndoAsync("--last")).Exit, Copy));
    }

    [Theory]
    [InlineData("--last", "two")]
    [InlineData("--since=1h", "one")]
    public async Task Repeating_an_undo_does_not_reverse_it(string selection, string restored)
    {
        await SendAsync("one", "two", "three");

        Assert.Equal((0, restored), ((await UndoAsync(selection)).Exit, Copy));
        await RefusedAsync(3, "sync.version-not-found", selection);

        await SendAsync("three");
        Assert.Equal((0, restored), ((await UndoAsync(selection)).Exit, Copy));
        Assert.Equal((0, "three"), ((await UndoAsync("file")).Exit, Copy));
    }

    [Fact]
    public async Task Two_versions_of_one_file_are_refused()
    {
        await SendAsync("one", "two", "three");
        var ids = Directory
            .GetDirectories(Path.Join(B, ".holdfast/versions"))
            .Select(one => $"--id={Path.GetFileName(one)}.0");

        await RefusedAsync(2, "usage.conflicting-options", [.. ids]);
    }

    [Fact]
    public async Task A_damaged_manifest_fails_the_list_and_the_undo_but_the_other_versions_are_restored()
    {
        await SendAsync("one", "two");
        var manifest = Assert.Single(Directory.GetFiles(B, "manifest", SearchOption.AllDirectories));
        await SendAsync("three");
        await File.WriteAllTextAsync(manifest, "garbage");

        await RefusedAsync(4, "sync.manifest-damaged", "--list");
        Assert.Equal((4, "two"), ((await UndoAsync("--since=1h")).Exit, Copy));
    }

    // The manifest has an owner for the directory that a process without CAP_CHOWN cannot set.
    [RootFact]
    [Tier(Tier.Integration)]
    public Task A_directory_that_does_not_get_its_owner_back_is_reported() =>
        ProductShell.RunAsync(
            """
            mkdir -p b/gone; touch a/stays; echo text >b/gone/file; chown 1234 b/gone
            holdfast sync run a b --delete
            setpriv --bounding-set=-chown holdfast sync undo b --last 2>errors
            grep 'gone: Cannot set the owner.*sync.metadata-lost' errors
            test -e b/gone/file
            """,
            _work.Path
        );

    private async Task SendAsync(params string[] texts)
    {
        foreach (var text in texts)
        {
            var file = Path.Join(A, "file");
            if (!File.Exists(file) || await File.ReadAllTextAsync(file) != text)
                await File.WriteAllTextAsync(file, text);
            Assert.Equal(0, (await CommandLineRun.OfAsync(["sync", "run", A, B])).Exit);
        }
    }

    private async Task RefusedAsync(int exit, string code, params string[] selection)
    {
        var before = Copy;
        var ran = await UndoAsync(selection);
        Assert.Contains($"[{code}]", ran.Error, StringComparison.Ordinal);
        Assert.Equal((exit, before), (ran.Exit, Copy));
    }

    private Task<Ran> UndoAsync(params string[] selection) => CommandLineRun.OfAsync(["sync", "undo", B, .. selection]);
}
