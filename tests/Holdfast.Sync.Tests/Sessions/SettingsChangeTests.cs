using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Real folders whose rule, direction or filter changes between runs.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SettingsChangeTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    private TestTree C => _sync.C;

    [Theory]
    [InlineData(SyncRule.Copy, false)]
    [InlineData(SyncRule.NewerOnly, true)]
    [InlineData(SyncRule.Mirror, false)]
    public async Task A_change_to_multi_way_applies_only_later_deletions(SyncRule rule, bool swapsSides)
    {
        string[] names = ["d/archived", "gone-at-a", "gone-at-b", "edited"];
        foreach (var name in names)
            A.Write(name, "old");
        await _sync.SyncAsync(rule);
        A.Delete("d");
        await _sync.SyncAsync(rule);
        A.Delete("gone-at-a");
        B.Delete("gone-at-b");
        A.Write("edited", "new");
        var options = _sync.Options(SyncRule.MultiWay, swapsSides ? [B, A] : [A, B]);

        var preview = await new SyncSession(options).PreviewAsync(0, CancellationToken.None);
        B.Wrap = endpoint => new InterceptedEndpoint(endpoint) { BeforeApply = _ => throw Interruption() };
        await Assert.ThrowsAsync<HoldfastException>(() => SyncFixture.RunAsync(options));
        B.Wrap = endpoint => endpoint;
        var status = await SyncFixture.RunAsync(options);

        Assert.Equal((0, 0, 0), (preview.Totals.Deleted, status.Totals.Deleted, status.Totals.Conflicts));
        Assert.Equal([rule == SyncRule.Mirror ? null : "old", "old", "old", "new"], names.Select(A.Read));
        Assert.Equal(A.List(), B.List());

        A.Delete("gone-at-a");
        await SyncFixture.RunAsync(options);
        Assert.Null(B.Read("gone-at-a"));
    }

    [Fact]
    public async Task A_newer_file_that_the_destination_kept_survives_the_change_to_multi_way()
    {
        A.Write("file", "newer");
        await _sync.SyncAsync(SyncRule.NewerOnly);
        A.Write("file", "from a backup");
        File.SetLastWriteTimeUtc(A["file"], DateTime.UnixEpoch.AddDays(1));
        await _sync.SyncAsync(SyncRule.NewerOnly);

        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(["from a backup", "newer"], Directory.GetFiles(B.Root).Select(File.ReadAllText).Order());
    }

    [Fact]
    public async Task An_old_deletion_does_not_reach_a_destination_through_another_one()
    {
        A.Write("other", "stays");
        A.Write("archived", "stays");
        await _sync.SyncAsync(SyncRule.Copy, A, B, C);
        A.Delete("archived");
        C.Delete("archived");
        await _sync.SyncAsync(SyncRule.Copy, A, B, C);

        foreach (var offline in (TestTree[])[B, A])
        {
            offline.IsOffline = true;
            await Assert.ThrowsAsync<HoldfastException>(() => _sync.SyncAsync(SyncRule.MultiWay, A, B, C));
            offline.IsOffline = false;
        }

        Assert.Equal(("stays", "stays"), (B.Read("archived"), C.Read("archived")));
    }

    [Theory]
    [InlineData(SyncRule.Copy)]
    [InlineData(SyncRule.NewerOnly)]
    [InlineData(SyncRule.Mirror)]
    public async Task The_reverse_direction_restores_what_the_source_deleted(SyncRule rule)
    {
        A.Write("other", "stays");
        A.Write("d/archived", "old");
        await _sync.SyncAsync(SyncRule.Copy);
        A.Delete("d");
        await _sync.SyncAsync(SyncRule.Copy);

        await _sync.SyncAsync(rule, B, A);
        Assert.Equal("old", A.Read("d/archived"));

        Assert.Equal(0, (await _sync.SyncAsync(SyncRule.MultiWay)).Totals.Changes);
    }

    [Fact]
    public async Task A_deletion_during_an_interrupted_run_with_another_filter_is_mirrored()
    {
        A.Write("other", "stays");
        A.Write("old.log", "goes");
        await _sync.SyncAsync(SyncRule.Mirror);
        A.Delete("old.log");
        A.Write("new", "arrives");
        A.Excludes = ["*.log"];
        await using (var endpoint = A.Connect())
        {
            await endpoint.OpenAsync(new() { SyncId = "test" }, CancellationToken.None);
            await endpoint.RefreshAsync(null, CancellationToken.None);
        }

        A.Excludes = [];
        await _sync.SyncAsync(SyncRule.Mirror);

        Assert.Equal((null, "arrives"), (B.Read("old.log"), B.Read("new")));
    }

    public void Dispose() => _sync.Dispose();

    private static HoldfastException Interruption() => SyncErrors.RootUnavailable("b", "it was unplugged");
}
