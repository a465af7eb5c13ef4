using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Sessions between real folders.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class FolderSyncTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    [Theory]
    [InlineData("a", "a/inner")]
    [InlineData("a", "a/missing")]
    [InlineData("a/inner", "a")]
    [InlineData("a", "link")]
    public async Task Overlapping_roots_are_refused_before_anything_is_written(string source, string destination)
    {
        A.Write("inner/file", "stays");
        File.CreateSymbolicLink(Path.Combine(_sync.Root, "link"), A.Root);
        var options = _sync.Options(SyncRule.Mirror, Tree(source), B, Tree(destination));

        var error = await Assert.ThrowsAsync<HoldfastException>(() => SyncFixture.RunAsync(options));

        Assert.Equal(SyncErrors.OverlapCode, error.Code);
        Assert.Equal(
            [A["inner"], A["inner/file"]],
            Directory.GetFileSystemEntries(A.Root, "*", SearchOption.AllDirectories).Order()
        );
        Assert.Empty(Directory.GetFileSystemEntries(B.Root));

        TestTree Tree(string path) => new(path, Path.Combine(_sync.Root, path), Path.Combine(_sync.Root, "cache"));
    }

    [Fact]
    public async Task Renames_and_copies_move_no_data_and_the_preview_predicts_the_run()
    {
        A.WriteRandom("d/e/small", 100, seed: 1);
        A.WriteRandom("d/large", 9 << 20, seed: 2);
        A.WriteRandom("log", 50_000, seed: 3);
        A.WriteRandom("log.1", 60_000, seed: 4);
        await _sync.SyncAsync(SyncRule.Mirror);
        var before = B.List();
        A.Move("d", "renamed");
        A.Move("log.1", "log.2");
        A.Move("log", "log.1");
        A.Write("log", "new");
        File.Copy(A["renamed/large"], A["z-copy"]);

        var preview = await new SyncSession(_sync.Options(SyncRule.Mirror)).PreviewAsync(3, CancellationToken.None);
        Assert.Equal(before, B.List());
        var status = await _sync.SyncAsync(SyncRule.Mirror);

        Assert.Equal(A.List(), B.List());
        Assert.Equal((status.Totals, 3, 2), (preview.Totals, preview.Actions.Count, preview.Totals.Renamed));
        Assert.InRange(status.BytesTransferred, 1, 1000);
        Assert.InRange(status.BytesSaved, 18 << 20, 19 << 20);
    }

    [Fact]
    public async Task Hard_links_are_made_and_broken_like_the_source_s()
    {
        A.Write("one", "shared");
        A.Write("late", "shared");
        TestMount.Run("ln", A["one"], A["two"]);
        await _sync.SyncAsync(SyncRule.Mirror);
        TestMount.Run("test", B["one"], "-ef", B["two"]);

        TestMount.Run("ln", "-f", A["one"], A["late"]);
        TestMount.Run("cp", "--remove-destination", A["one"], A["copy"]);
        TestMount.Run("mv", A["copy"], A["two"]);
        await _sync.SyncAsync(SyncRule.Mirror);
        File.AppendAllText(A["one"], " and edited");
        await _sync.SyncAsync(SyncRule.Mirror);

        TestMount.Run("test", B["one"], "-ef", B["late"]);
        Assert.Equal(("shared and edited", "shared"), (B.Read("late"), B.Read("two")));
    }

    [Fact]
    public async Task A_new_time_is_no_overwrite_if_the_file_s_other_name_is_a_kept_version()
    {
        A.Write("one", "shared");
        TestMount.Run("ln", A["one"], A["two"]);
        await _sync.SyncAsync(SyncRule.MultiWay);
        B.Delete("one");
        await _sync.SyncAsync(SyncRule.MultiWay);
        File.SetLastWriteTimeUtc(A["two"], DateTime.UnixEpoch.AddDays(1));

        var status = await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(new() { MetadataChanged = 1 }, status.Totals);
        Assert.Equal(A.List(), B.List());
    }

    [Fact]
    public async Task A_one_way_run_repairs_the_destination_and_keeps_what_it_overwrote()
    {
        A.Write("edited", "source");
        A.Write("deleted", "source");
        await _sync.SyncAsync(SyncRule.Copy);
        B.Write("edited", "destination");
        B.Write("extra", "stays");
        B.Delete("deleted");

        await _sync.SyncAsync(SyncRule.Copy);

        await using var endpoint = B.Connect();
        var kept = await endpoint
            .ListVersionsAsync(new(), CancellationToken.None)
            .SelectMany(page => page.Versions)
            .SingleAsync();
        Assert.Equal(("source", "source", "stays"), (B.Read("edited"), B.Read("deleted"), B.Read("extra")));
        Assert.Equal(("edited", "destination".Length), (kept.Path.ToText(), (int)kept.Size));
    }

    [Fact]
    public async Task The_first_contact_of_two_populated_trees_deletes_nothing()
    {
        A.Write("same", "equal");
        B.Write("same", "equal");
        A.Write("only-a", "1");
        A.Write("clash/inside", "2");
        B.Write("clash", "3");

        var status = await _sync.SyncAsync(SyncRule.MultiWay);

        var conflict = Assert.Single(status.Conflicts);
        Assert.Equal(("clash", "b", 0), (conflict.Path.ToText(), conflict.Endpoint, status.Totals.Deleted));
        Assert.Equal(
            ("1", "2", "3"),
            (B.Read("only-a"), B.Read("clash/inside"), A.Read(conflict.ConflictCopy.ToText()))
        );
        Assert.Equal(A.List(), B.List());
    }

    [Fact]
    public async Task A_failed_path_does_not_stop_the_others_and_is_remembered_for_the_next_run()
    {
        A.Write("clash", "file");
        A.Write("other", "arrives");
        B.Write("clash/inside", "stays");
        var reported = new List<SyncFailure>();
        var options = _sync.Options(SyncRule.Copy) with { OnFailure = reported.Add };

        var first = await SyncFixture.RunAsync(options);
        var second = await SyncFixture.RunAsync(options);

        Assert.Equal((1, 1), (first.FailedPaths, second.FailedPaths));
        Assert.Equal(["sync.type-clash", "sync.type-clash"], reported.Select(failure => failure.Code));
        Assert.Equal(("arrives", "stays"), (B.Read("other"), B.Read("clash/inside")));
    }

    public void Dispose() => _sync.Dispose();

    [Theory]
    [InlineData(SyncRule.Mirror)]
    [InlineData(SyncRule.MultiWay)]
    public async Task A_file_whose_name_a_FIFO_has_taken_fails_until_that_is_removed(SyncRule rule)
    {
        A.Write("name", "text");
        TestMount.Run("mkfifo", B["name"]);

        var failure = Assert.Single((await SyncFixture.RunAsync(_sync.Options(rule))).Failures);
        B.Delete("name");
        await _sync.SyncAsync(rule);

        Assert.Equal(("sync.type-clash", false, "text"), (failure.Code, failure.IsWarning, B.Read("name")));
    }
}
