using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Files that return to earlier versions at one endpoint, whose index stays.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class RollbackTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    [Theory]
    [InlineData(9, 0, 50, null)]
    [InlineData(10, 0, 50, HoldReason.Rollback)]
    [InlineData(3, 7, 50, HoldReason.Rollback)]
    [InlineData(2, 100, 50, null)]
    [InlineData(500, 0, 100, null)]
    public void Ten_files_are_a_rollback_in_a_tree_of_any_size(int reverted, int deleted, int percent, HoldReason? held)
    {
        var planned = new Losses(deleted, 0, reverted) { Reverted = reverted };

        Assert.Equal(held, Brake.Check(new() { MaxPercent = percent }, planned, default, 100_000, 100_000));
    }

    [Theory]
    [InlineData(SyncRule.MultiWay, true)]
    [InlineData(SyncRule.MultiWay, false)]
    [InlineData(SyncRule.Mirror, true)]
    [InlineData(SyncRule.Copy, false)]
    public async Task A_restore_is_held_by_its_times_or_by_its_contents(SyncRule rule, bool hasOldTimes)
    {
        await SyncTwoVersionsAsync(rule);
        Restore(10, hasOldTimes ? "never synced" : "draft", hasOldTimes);

        var preview = await new SyncSession(_sync.Options(rule)).PreviewAsync(0, default);
        var held = await Assert.ThrowsAsync<SyncHeldException>(() => _sync.SyncAsync(rule));

        Assert.Equal((HoldReason.Rollback, 10, held.Hold.Id), (held.Hold.Reason, held.Hold.Reverted, preview.Hold?.Id));
        Assert.Equal(12, B.Count("finished"));
    }

    [Fact]
    public async Task A_watch_holds_a_slow_restore_from_its_first_file_and_a_rejection_reverses_it()
    {
        await SyncTwoVersionsAsync(SyncRule.MultiWay);
        var options = _sync.Options(SyncRule.MultiWay) with { Brake = new() { DeletionDelay = Wait.Limit } };
        await using var watch = new RunningSync(options);
        await watch.UntilAsync(SyncState.Idle);

        // Each file appears at once, as it does with rsync.
        for (var i = 0; i < 10; i++)
        {
            _sync.C.Write("old", $"draft {i}");
            File.Move(_sync.C["old"], A[$"doc{i}"], overwrite: true);
            A.Write($"marker{i}", "marker");
            await watch.UntilAsync(() => B.Read($"marker{i}") is not null || watch.Status.Hold is not null, "a pass");
        }

        await watch.UntilAsync(SyncState.Paused);
        Assert.Equal(12, B.Count("finished"));
        Assert.True(watch.Session.Reject(watch.Status.Hold!.Id));
        await watch.UntilAsync(() => A.Count("finished") == 12, "the newer files");

        // The restore is still running.
        _sync.C.Write("old", "draft 10");
        File.Move(_sync.C["old"], A["doc10"], overwrite: true);
        await watch.UntilAsync(() => watch.Status.Hold?.Reverted == 1, "a hold of the last file");
        Assert.Equal(12, B.Count("finished"));
    }

    [Fact]
    public async Task A_mirror_repairs_newer_edits_at_its_destination()
    {
        await SyncTwoVersionsAsync(SyncRule.Mirror);
        B.WriteMany("doc", 12, "vandalized");

        await _sync.SyncAsync(SyncRule.Mirror);

        Assert.Equal(12, B.Count("finished"));
    }

    [Fact]
    public async Task Files_that_alternate_between_contents_are_held_only_once()
    {
        await SyncTwoVersionsAsync(SyncRule.MultiWay);
        Restore(12, "draft", hasOldTimes: false);
        await SyncFixture.RunAsync(_sync.Options(SyncRule.MultiWay) with { Brake = new() { Enabled = false } });

        foreach (var text in (string[])["finished", "draft", "finished"])
        {
            A.WriteMany("doc", 12, text);
            await _sync.SyncAsync(SyncRule.MultiWay);
            Assert.Equal(A.List(), B.List());
        }
    }

    [Fact]
    public void A_cursor_keeps_the_count_of_a_hold_and_a_released_one_still_opens()
    {
        var losses = new Losses(1, 0, 9) { Reverted = 9 };
        var bytes = new Cursor(new(1), new(2), "/", 3, 4, 4, 5, 6, []) { OwnLosses = losses }.Encode();

        Assert.Equal(losses, Cursor.Decode(bytes)?.OwnLosses);
        Assert.Equal(new Losses(1, 0, 9), Cursor.Decode(bytes.AsMemory(..^18))?.OwnLosses);
    }

    public void Dispose() => _sync.Dispose();

    private async Task SyncTwoVersionsAsync(SyncRule rule)
    {
        A.WriteMany("doc", 40, "draft");
        await _sync.SyncAsync(rule);
        A.WriteMany("doc", 12, "finished");
        await _sync.SyncAsync(rule);
    }

    private void Restore(int count, string text, bool hasOldTimes)
    {
        A.WriteMany("doc", count, text);
        for (var i = 0; hasOldTimes && i < count; i++)
            File.SetLastWriteTimeUtc(A[$"doc{i}"], DateTime.UnixEpoch.AddDays(1));
    }
}
