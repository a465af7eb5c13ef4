using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Another directory takes the place of a known endpoint.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class ReplacedRootTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    private TestTree C => _sync.C;

    [Theory]
    [InlineData(SyncRule.MultiWay, "photo")]
    [InlineData(SyncRule.MultiWay, "doc")]
    [InlineData(SyncRule.Copy, "photo")]
    [InlineData(SyncRule.Mirror, "photo")]
    public async Task Unrelated_files_are_held_until_one_confirmation(SyncRule rule, string prefix)
    {
        A.WriteMany("doc", 20, "text");
        C.WriteMany(prefix, 20, "image");
        await _sync.SyncAsync(rule);
        SwapDisks();

        var preview = await new SyncSession(_sync.Options(rule)).PreviewAsync(0, default);
        var held = (await Assert.ThrowsAsync<SyncHeldException>(() => _sync.SyncAsync(rule))).Hold;
        await using var watch = _sync.Watch(rule);
        await watch.UntilAsync(SyncState.Paused);

        Assert.Equal((HoldReason.ReplacedRoot, "b", true), (held.Reason, held.Source, preview.Hold?.IsUnrelated));
        Assert.Equal((0, 0, 20), (A.Count("image"), B.Count("text"), B.Count("image")));
        Assert.Equal(rule == SyncRule.Mirror ? 20 : 0, held.SourceLosses);
        Assert.True(watch.Session.Confirm(held.Id));
        await watch.UntilAsync(SyncState.Idle);
        Assert.Equal(20, B.Count("text"));
    }

    [Theory]
    [InlineData(SyncRule.MultiWay)]
    [InlineData(SyncRule.Copy)]
    public async Task Disks_that_were_synced_before_rotate_however_much_has_changed(SyncRule rule)
    {
        var confirmed = _sync.Options(rule) with { Brake = new() { Enabled = false } };
        A.WriteMany("doc", 20, "text");
        await _sync.SyncAsync(rule);
        SwapDisks();
        await SyncFixture.RunAsync(confirmed);
        A.WriteMany("doc", 20, "edited");
        await _sync.SyncAsync(rule);

        SwapDisks();
        await _sync.SyncAsync(rule);

        Assert.Equal(20, B.Count("edited"));
    }

    [Fact]
    public async Task An_endpoint_is_still_known_after_a_third_one_has_left()
    {
        A.WriteMany("doc", 20, "text");
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);
        B.Delete("");
        B.WriteMany("photo", 20, "image");

        var held = await Assert.ThrowsAsync<SyncHeldException>(() => _sync.SyncAsync(SyncRule.MultiWay));

        Assert.Equal((true, 0), (held.Hold.IsUnrelated, A.Count("image")));
    }

    [Fact]
    public async Task A_folder_that_lost_its_index_is_recognized_by_its_files()
    {
        A.WriteMany("doc", 20, "text");
        await _sync.SyncAsync(SyncRule.MultiWay);
        B.Delete(".holdfast");
        B.WriteMany("new", 30, "added");

        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(30, A.Count("added"));
    }

    [Fact]
    public async Task A_folder_that_was_restored_with_its_index_is_known_although_all_files_differ()
    {
        A.WriteMany("doc", 20, "draft");
        await _sync.SyncAsync(SyncRule.MultiWay);
        TestMount.Run("cp", "-a", $"{B.Root}/.", C.Root);
        A.WriteMany("doc", 20, "finished");
        await _sync.SyncAsync(SyncRule.MultiWay);
        TestMount.Run("cp", "-a", $"{C.Root}/.", B.Root);

        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal((20, 20), (A.Count("finished"), B.Count("finished")));
    }

    [Fact]
    public async Task The_source_of_a_copy_may_be_created_afresh_but_another_path_is_held()
    {
        A.WriteMany("monday", 3, "dump");
        await _sync.SyncAsync(SyncRule.Copy);
        A.Delete("");
        A.WriteMany("tuesday", 3, "dump");
        C.WriteMany("photo", 3, "image");

        await _sync.SyncAsync(SyncRule.Copy);
        await Assert.ThrowsAsync<SyncHeldException>(() => _sync.SyncAsync(SyncRule.Copy, C, B));

        Assert.Equal((6, 0), (B.Count("dump"), B.Count("image")));
    }

    [Fact]
    public async Task A_destination_with_a_few_other_files_is_held_only_on_another_path()
    {
        A.WriteMany("doc", 3, "text");
        await _sync.SyncAsync(SyncRule.Copy);
        B.Delete("");
        B.WriteMany("photo", 3, "image");
        C.WriteMany("photo", 3, "image");

        await _sync.SyncAsync(SyncRule.Copy);
        await Assert.ThrowsAsync<SyncHeldException>(() => _sync.SyncAsync(SyncRule.Copy, A, C));

        Assert.Equal((3, 0), (B.Count("text"), C.Count("text")));
    }

    [RootTheory]
    [InlineData("nothing", true)]
    [InlineData("missing", false)]
    [InlineData("outdated", false)]
    [Tier(Tier.Integration)]
    public async Task Files_that_moved_off_an_inner_disk_sync_again_once_all_are_there(string flaw, bool isAccepted)
    {
        using var disk = new TestMount(Directory.CreateDirectory(A["video"]).FullName);
        A.WriteMany("video/clip", 3, "clip");
        await _sync.SyncAsync(SyncRule.Mirror);
        TestMount.Run("cp", "-a", A["video"], C["video"]);
        disk.Unmount();
        TestMount.Run("cp", "-a", C["video"], A.Root);
        A.Write("video/new", "new");
        if (flaw == "missing")
            A.Delete("video/clip1");
        if (flaw == "outdated")
            File.SetLastWriteTimeUtc(A["video/clip1"], DateTime.UnixEpoch.AddDays(1));

        var status = await SyncFixture.RunAsync(_sync.Options(SyncRule.Mirror));
        Assert.Equal(!isAccepted, status.Failures.Any(failure => failure.Code == "sync.unmounted"));
        Assert.Equal((isAccepted ? "new" : null, "clip 1"), (B.Read("video/new"), B.Read("video/clip1")));

        // The advice of the message.
        A.Move("video", "renamed");
        await _sync.SyncAsync(SyncRule.Mirror);
        A.Move("renamed", "video");
        await _sync.SyncAsync(SyncRule.Mirror);
        Assert.Equal(A.List(), B.List());
    }

    public void Dispose() => _sync.Dispose();

    private void SwapDisks()
    {
        var spare = Path.Combine(_sync.Root, "spare");
        Directory.Move(B.Root, spare);
        Directory.Move(C.Root, B.Root);
        Directory.Move(spare, C.Root);
    }
}
