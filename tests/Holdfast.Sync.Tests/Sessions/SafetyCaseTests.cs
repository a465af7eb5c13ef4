using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Situations in which other sync tools have been reported to lose data, on real file systems.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SafetyCaseTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    private TestTree C => _sync.C;

    [RootTheory]
    [InlineData(SyncRule.Mirror)]
    [InlineData(SyncRule.MultiWay)]
    [Tier(Tier.Integration)]
    public async Task Case01_A_source_that_is_unmounted_during_a_scan_deletes_nothing(SyncRule rule)
    {
        using var disk = new TestMount(A.Root);
        A.Write("d/one", "1");
        A.Write("two", "2");
        await _sync.SyncAsync(rule);
        var before = B.List();
        A.Wrap = endpoint => new InterceptedEndpoint(endpoint) { BeforeScan = disk.Unmount };

        var error = await Assert.ThrowsAsync<HoldfastException>(() => _sync.SyncAsync(rule));
        await using var watch = _sync.Watch(rule);
        await watch.UntilAsync(SyncState.Paused);

        Assert.Equal("sync.root-unavailable", error.Code);
        Assert.Equal((HoldReason.ReplacedRoot, "a"), (watch.Status.Hold!.Reason, watch.Status.Hold.Source));
        Assert.False(watch.Session.Reject(watch.Status.Hold.Id));
        Assert.Equal(before, B.List());
        Assert.Empty(A.List());
    }

    [Theory]
    [InlineData(SyncRule.Mirror, false, HoldReason.ReplacedRoot)]
    [InlineData(SyncRule.Mirror, true, HoldReason.EmptySource)]
    [InlineData(SyncRule.MultiWay, false, HoldReason.ReplacedRoot)]
    [InlineData(SyncRule.MultiWay, true, HoldReason.EmptySource)]
    public async Task Case02_An_empty_disk_with_a_recreated_marker_holds_every_deletion(
        SyncRule rule,
        bool keepsIndex,
        HoldReason reason
    )
    {
        A.Write("d/one", "1");
        A.Write("d/two", "2");
        await _sync.SyncAsync(rule);
        var before = B.List();
        A.Delete("d");
        if (!keepsIndex)
            A.Delete(".holdfast/sync");

        for (var run = 0; run < 2; run++)
            Assert.Equal(
                reason,
                (await Assert.ThrowsAsync<SyncHeldException>(() => _sync.SyncAsync(rule))).Hold.Reason
            );

        Assert.Equal(before, B.List());
    }

    [Fact]
    public async Task Case05_A_deleted_name_that_is_recreated_after_the_index_was_erased_survives()
    {
        A.Write("other", "stays");
        A.Write("name", "old");
        await _sync.SyncAsync(SyncRule.MultiWay);
        A.Delete("name");
        await _sync.SyncAsync(SyncRule.MultiWay);

        A.Delete(".holdfast/sync");
        A.Write("name", "new");
        var status = await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(("new", "new", 0), (A.Read("name"), B.Read("name"), status.Totals.Conflicts));
        Assert.Equal(A.List(), B.List());
    }

    [Fact]
    public async Task Case06_Files_stay_deleted_when_a_peer_that_missed_it_reconnects()
    {
        A.Write("other", "stays");
        A.Write("d/e/one", "1");
        A.Write("d/two", "2");
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);
        A.Delete("d");
        await SyncWithoutAsync(C);

        await SyncWithoutAsync(A);
        Assert.False(Directory.Exists(C["d"]));
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);

        Assert.All([A, B, C], tree =>
            Assert.StartsWith("other ", Assert.Single(tree.List()), StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Case07_Edits_on_two_disconnected_peers_of_three_leave_one_conflict_copy_everywhere()
    {
        A.Write("plan.txt", "common");
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);
        A.Write("plan.txt", "from a");
        B.Write("plan.txt", "from b");
        File.SetLastWriteTimeUtc(B["plan.txt"], DateTime.UnixEpoch.AddDays(1));

        await SyncWithoutAsync(B);
        await SyncWithoutAsync(A);
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);

        Assert.Single(Directory.GetFiles(A.Root, "plan.conflict-*.txt"));
        Assert.All([A, B, C], tree =>
            Assert.Equal(["from a", "from b"], Directory.GetFiles(tree.Root).Select(File.ReadAllText).Order())
        );
        Assert.All([B, C], tree => Assert.Equal(A.List(), tree.List()));
    }

    [Fact]
    public async Task Case08_A_file_that_is_edited_while_its_deletion_arrives_survives()
    {
        A.Write("other", "stays");
        A.Write("d/file", "old");
        await _sync.SyncAsync(SyncRule.MultiWay);
        A.Delete("d");
        B.Wrap = endpoint => new InterceptedEndpoint(endpoint)
        {
            BeforeApply = operations =>
            {
                if (operations.Any(operation => operation.Kind == OperationKind.Delete))
                    B.Write("d/file", "new");
            },
        };

        var status = await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(("new", "new"), (A.Read("d/file"), B.Read("d/file")));
        Assert.Empty(status.Failures);
    }

    [Fact]
    public async Task Case10_A_file_that_is_no_longer_excluded_is_fetched_and_never_deleted()
    {
        A.Write("other", "stays");
        B.Write("had.log", "1");
        await _sync.SyncAsync(SyncRule.MultiWay);
        A.Excludes = ["*.log"];
        A.Delete("had.log");
        B.Write("never.log", "2");
        await _sync.SyncAsync(SyncRule.MultiWay);
        Assert.Single(A.List());

        A.Excludes = [];
        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(("1", "2"), (A.Read("had.log"), A.Read("never.log")));
        Assert.Equal(A.List(), B.List());
    }

    [Theory]
    [InlineData(SyncRule.Mirror)]
    [InlineData(SyncRule.MultiWay)]
    public async Task Case11_Excluded_files_in_a_deleted_folder_stay_and_are_reported_once(SyncRule rule)
    {
        A.Excludes = B.Excludes = ["*.tmp"];
        A.Write("other", "stays");
        A.Write("d/e/file", "goes");
        await _sync.SyncAsync(rule);
        B.Write("d/e/mine.tmp", "excluded");
        A.Delete("d");

        var first = await _sync.SyncAsync(rule);
        B.Wrap = endpoint => new InterceptedEndpoint(endpoint)
        {
            BeforeApply = _ => Assert.Fail("The deletion was retried."),
        };
        var second = await _sync.SyncAsync(rule);

        var warning = Assert.Single(first.Failures);
        Assert.Equal(("d/e", "b", "sync.directory-not-empty"), (warning.Path.ToText(), warning.Endpoint, warning.Code));
        Assert.Empty(second.Failures);
        Assert.Equal(("excluded", null), (B.Read("d/e/mine.tmp"), B.Read("d/e/file")));
        Assert.Single(A.List());
    }

    [Theory]
    [InlineData(SyncRule.Mirror)]
    [InlineData(SyncRule.MultiWay)]
    public async Task Case13_A_renamed_file_whose_copy_is_missing_and_its_reused_name_both_arrive(SyncRule rule)
    {
        A.Write("log", "first");
        await _sync.SyncAsync(rule);
        B.Delete("log");
        A.Move("log", "log.1");
        A.Write("log", "second");

        await _sync.SyncAsync(rule);

        Assert.Equal(("first", "second"), (B.Read("log.1"), B.Read("log")));
        Assert.Equal(A.List(), B.List());
    }

    [RootTheory]
    [InlineData(SyncRule.Copy)]
    [InlineData(SyncRule.MultiWay)]
    [Tier(Tier.Integration)]
    public async Task Every_run_is_held_while_the_destination_s_disk_is_missing_and_the_next_resumes(SyncRule rule)
    {
        using var disk = new TestMount(C.Root);
        var copy = new TestTree("copy", B["copy"], Path.Combine(_sync.Root, "cache"));
        var options = _sync.Options(rule, A, copy) with { CreateRoots = true };
        A.Write("old", "1");
        await RunMountedAsync();
        A.Write("new", "2");

        for (var run = 0; run < 3; run++)
        {
            var held = await Assert.ThrowsAsync<SyncHeldException>(() => SyncFixture.RunAsync(options));
            Assert.Equal((HoldReason.ReplacedRoot, "copy"), (held.Hold.Reason, held.Hold.Source));
            Assert.Empty(copy.List());
        }

        // Only the old index knows that this is an edit, and no conflict.
        A.Write("old", "edited");
        var totals = (await RunMountedAsync()).Totals;
        Assert.Equal((1, 1, 2), (totals.Created, totals.Updated, totals.Changes));

        async Task<SyncStatus> RunMountedAsync()
        {
            TestMount.Run("mount", "--bind", C.Root, B.Root);
            try
            {
                return await SyncFixture.RunAsync(options);
            }
            finally
            {
                TestMount.Run("umount", "--lazy", B.Root);
            }
        }
    }

    [Fact]
    public async Task An_edit_on_a_rolled_back_tree_is_not_mistaken_for_an_old_version()
    {
        A.Write("file", "common");
        await _sync.SyncAsync(SyncRule.MultiWay);
        var snapshot = Path.Combine(_sync.Root, "snapshot");
        TestMount.Run("cp", "-a", A[".holdfast"], snapshot);
        for (var i = 0; i < 3; i++)
        {
            A.Write("file", $"before the rollback {i}");
            await _sync.SyncAsync(SyncRule.MultiWay);
        }

        // In place, so that the endpoint cannot tell from its inodes.
        TestMount.Run("cp", "-a", $"{snapshot}/.", A[".holdfast"]);
        A.Write("file", "after the rollback");
        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(
            ["after the rollback", "before the rollback 2"],
            Directory.GetFiles(A.Root).Select(File.ReadAllText).Order()
        );
        Assert.Equal(A.List(), B.List());
    }

    public void Dispose() => _sync.Dispose();

    private async Task SyncWithoutAsync(TestTree offline)
    {
        offline.IsOffline = true;
        var error = await Assert.ThrowsAsync<HoldfastException>(() => _sync.SyncAsync(SyncRule.MultiWay, A, B, C));
        Assert.Equal("sync.root-unavailable", error.Code);
        offline.IsOffline = false;
    }
}
