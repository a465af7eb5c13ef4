using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class StateExpiryTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    public StateExpiryTests() => _sync.A.Write("sub/file", "text");

    public void Dispose() => _sync.Dispose();

    [Fact]
    public async Task Dated_copies_leave_four_indexes_and_a_sync_that_returns_keeps_its_next_one()
    {
        await RunAsync(_sync.A, _sync.B);
        var regular = Assert.Single(States(_sync.A));

        await CopyToDatesAsync("january");
        Assert.Equal((4, false), (States(_sync.A).Length, Directory.Exists(regular)));
        Assert.Equal(0, (await RunAsync(_sync.A, _sync.B)).Totals.Changes);
        await CopyToDatesAsync("february");

        Assert.Equal((5, true), (States(_sync.A).Length, Directory.Exists(regular)));

        async Task CopyToDatesAsync(string month)
        {
            for (var day = 1; day <= 4; day++)
                await RunAsync(_sync.A, _sync.AddTree($"{month}-{day}"));
        }
    }

    [Theory]
    [InlineData(false, SyncRule.Copy, SyncRule.Mirror)]
    [InlineData(true, SyncRule.MultiWay)]
    [InlineData(true, SyncRule.Copy, SyncRule.MultiWay)]
    [InlineData(true, SyncRule.MultiWay, SyncRule.Copy, SyncRule.Copy)]
    public async Task An_idle_index_stays_if_it_ever_served_a_two_way_sync(bool stays, params SyncRule[] rules)
    {
        foreach (var rule in rules)
            await RunAsync(_sync.A, _sync.B, rule);

        Assert.Equal((stays, stays), (await SurvivesAsync(_sync.A), await SurvivesAsync(_sync.B)));
    }

    [Fact]
    public async Task Kept_versions_outlive_the_index()
    {
        _sync.B.Write("deleted", "only copy");
        await RunAsync(_sync.A, _sync.B);

        Assert.False(await SurvivesAsync(_sync.B));

        await using var endpoint = _sync.B.Connect();
        var version = Assert.Single((await endpoint.ListVersionsAsync(new(), default).SingleAsync()).Versions);
        await endpoint.RestoreVersionsAsync([version.Id], default);
        Assert.Equal("only copy", _sync.B.Read("deleted"));
    }

    [Theory]
    [InlineData("a mount")]
    [InlineData("an unstored owner")]
    [InlineData("an interrupted batch")]
    [InlineData("unknown rules")]
    [InlineData("an epoch")]
    public async Task An_index_stays_if_it_has(string what)
    {
        await RunAsync(_sync.A, _sync.B);
        var state = States(_sync.B)[0];
        using (var directory = Descriptor.OpenToRead(LinuxPath.Of(state), directory: true))
        using (var index = new FileIndex(directory, "b", FileIndex.PeekHome(directory)!.Value))
        {
            var row = index.Get(SyncPath.Parse("sub"))!;
            Action change = what switch
            {
                "a mount" => () => index.Put(row, row with { MountId = 1 }),
                "an unstored owner" => () => index.Put(row, row with { Observed = row.OnDisk with { Uid = 4711 } }),
                "an interrupted batch" => () => index.SetValue("intents", [1]),
                "unknown rules" => () => index.SetValue("rules", []),
                _ => () => File.WriteAllText(Path.Join(state, "epoch"), "1 7\n"),
            };
            change();
            index.Commit();
        }

        Assert.True(await SurvivesAsync(_sync.B));
    }

    [Fact]
    public async Task An_open_index_stays()
    {
        await RunAsync(_sync.A, _sync.B);
        await using var running = _sync.A.Connect();
        await running.OpenAsync(new() { SyncId = Path.GetFileName(States(_sync.A)[0]) }, default);

        Assert.True(await SurvivesAsync(_sync.A));
    }

    [RootFact, Tier(Tier.Integration)]
    public async Task An_unmounted_destination_is_noticed_after_the_index_has_expired()
    {
        using (new TestMount(_sync.B.Root))
            await RunAsync(_sync.A, _sync.B);
        Assert.False(await SurvivesAsync(_sync.A));

        var held = await Assert.ThrowsAsync<SyncHeldException>(() => RunAsync(_sync.A, _sync.B));

        Assert.Equal(HoldReason.ReplacedRoot, held.Hold.Reason);
    }

    private static string[] States(TestTree tree) =>
        Directory.GetDirectories(tree[".holdfast/sync"], "*", new EnumerationOptions());

    private static Task<SyncStatus> RunAsync(TestTree from, TestTree to, SyncRule rule = SyncRule.Mirror) =>
        SyncFixture.RunAsync(new() { Rule = rule, Endpoints = [Unnamed(from), Unnamed(to)] });

    private static SessionEndpoint Unnamed(TestTree tree) =>
        new(tree.Name, _ =>
            Task.FromResult<ISyncEndpoint>(new LocalEndpoint(new FolderSettings().ForEndpoint(tree.Root, null)))
        );

    // Whether the tree's only index is left when another sync runs a year later.
    private async Task<bool> SurvivesAsync(TestTree tree)
    {
        var state = Assert.Single(States(tree));
        Directory.SetLastWriteTimeUtc(state, Directory.GetLastWriteTimeUtc(state).AddYears(-1));
        await RunAsync(tree, _sync.AddTree($"after-{tree.Name}"));
        return File.Exists(Path.Join(state, FileIndex.FileName));
    }
}
