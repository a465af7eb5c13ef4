using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class WalMergeTests : IAsyncLifetime
{
    private readonly List<string> _warnings = [];
    private WalLab _lab = null!;
    private IReadOnlyList<DatabaseSnapshot> _before = [];

    private LogMerge Merge => new(_lab.Vault, _warnings.Add, _lab.Clock);

    public async Task InitializeAsync()
    {
        _lab = await WalLab.CreateAsync();
        await _lab.AddBaseAsync(1);
        await _lab.StoreAsync([2, 3, 4, 5]);
        _before = await _lab.ChainAsync();
        _lab.Clock.Now += TimeSpan.FromHours(1);
    }

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    [Fact]
    public async Task A_merge_keeps_times_and_gaps_and_stops_at_a_base_and_at_recent_WAL()
    {
        await _lab.AddBaseAsync(6);
        await _lab.StoreAsync([6, 8]);
        _lab.Clock.Now += TimeSpan.FromHours(1);
        await _lab.StoreAsync([9, 10]);
        var target = new RecoveryTarget.Moment(_before[1].Snapshot.Time.AddSeconds(-1));
        var plan = await _lab.PlanAsync(target);

        Assert.Equal(6, (await Merge.RunAsync(default)).Removed);

        Assert.Equal("1 | 2 3 4 5 | 6 | 6 8 | 9 | 10", await DescribeAsync());
        var (merged, last) = ((await _lab.ChainAsync())[1], _before[^1]);
        Assert.Equal(
            (last.Snapshot.Time, PostgresLog.Of(last).Until),
            (merged.Snapshot.Time, PostgresLog.Of(merged).Until)
        );
        Assert.Equal(plan, await _lab.PlanAsync(target));
        Assert.Equal(0, (await Merge.RunAsync(default)).Removed);
    }

    [Fact]
    public async Task The_lock_times_of_a_merge_count_towards_the_prune()
    {
        var merge = await Merge.RunAsync(default);
        var total = new MergeStatistics(4, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(2)).AddTo(
            new() { ExclusiveMilliseconds = 500, LongestExclusiveMilliseconds = 400 }
        );

        Assert.InRange(merge.LongestExclusive, TimeSpan.FromTicks(1), merge.Exclusive);
        Assert.Equal((3500L, 2000L), (total.ExclusiveMilliseconds, total.LongestExclusiveMilliseconds));
    }

    [Fact]
    public async Task WAL_that_goes_back_is_not_merged_with_the_WAL_before_it()
    {
        await _lab.StoreAsync([8, 6, 7]);
        _lab.Clock.Now += TimeSpan.FromHours(1);

        await Merge.RunAsync(default);

        Assert.Equal("1 | 2 3 4 5 8 | 6 7", await DescribeAsync());
    }

    [Fact]
    public async Task A_restore_until_a_part_has_the_same_WAL_after_two_merges()
    {
        await Merge.RunAsync(default);
        var first = (await _lab.ChainAsync())[1].Snapshot;
        await _lab.StoreAsync([6]);
        _lab.Clock.Now += TimeSpan.FromHours(1);
        await Merge.RunAsync(default);

        Assert.Equal("1 | 2 3 4 5 6", await DescribeAsync());
        Assert.Equal(3, (await _lab.PlanAsync(RecoveryTarget.Latest, _before[2].Snapshot.ShortId)).Count());
        Assert.Equal(5, (await _lab.PlanAsync(RecoveryTarget.Latest, first.Id)).Count());
        await Assert.ThrowsAsync<HoldfastException>(() => _lab.PlanAsync(RecoveryTarget.Latest, "unknown"));
    }

    [Fact]
    public async Task A_merged_copy_counts_unless_the_original_was_tagged_or_the_copy_repaired()
    {
        var originals = _before.Skip(1).Select(entry => entry.Snapshot).ToList();
        foreach (var original in originals)
            await SnapshotFiles.ReplaceAsync(_lab.Vault, original, CopiedSnapshot.Of(original), default);
        await Merge.RunAsync(default);
        await _lab.Vault.LoadIndexAsync(default);
        var (wal, whole) = (new MergedLogs(_lab.Vault, Assert.Fail), (await _lab.ChainAsync())[1].Snapshot);

        Assert.Equal(4, (await wal.FindCopiesAsync(originals, default)).Count(copy => copy.Value.Id == whole.Id));
        Assert.Empty(await wal.FindCopiesAsync([originals[0] with { Id = "never copied" }], default));
        Assert.Empty(await wal.FindCopiesAsync([originals[0] with { Tags = [ReservedTags.Hold] }], default));
        await SnapshotFiles.ReplaceAsync(_lab.Vault, whole, whole with { Tags = [ReservedTags.Repaired] }, default);
        Assert.Empty(await wal.FindCopiesAsync(originals, default));
    }

    [Fact]
    public async Task A_preview_counts_the_parts_that_are_not_forgotten_or_pinned()
    {
        Assert.Equal(4, await Merge.PreviewAsync([], default));
        Assert.Equal(3, await Merge.PreviewAsync([_before[1].Snapshot], default));
        await SnapshotPins.EnsureAsync(
            _lab.Vault,
            new("pin", "test", _lab.Clock.Now, [_before[2].Snapshot.Id]),
            default
        );
        Assert.Equal(2, await Merge.PreviewAsync([], default));
    }

    [Theory]
    [InlineData("orders", 7, 0)]
    [InlineData("orders", 6, 4)]
    [InlineData("other", 1, 0)]
    public async Task A_limited_merge_takes_the_oldest_parts_of_one_database(string database, int minimum, int removed)
    {
        _lab.Clock.Now += TimeSpan.FromHours(3);
        await _lab.StoreAsync([6, 7]);
        _lab.Clock.Now += TimeSpan.FromHours(1);
        LogMerge merge = new(_lab.Vault, Assert.Fail, _lab.Clock)
        {
            Database = database,
            MinimumParts = minimum,
            EnoughParts = 3,
        };

        Assert.Equal(removed, (await merge.RunAsync(default)).Removed);
    }

    [Theory]
    [InlineData("hf:db-id=7", "hf:db-id=8")]
    [InlineData("00000001000000000000000", "00000002000000000000000")]
    [InlineData("hf:db-sequence=5", "hf:db-file=00000002.history")]
    [InlineData("hf:db-sequence=5", "hf:db-later=1")]
    [InlineData("hf:db-sequence=5", "hf:later=1")]
    public void Another_server_a_new_timeline_and_unknown_facts_are_not_merged(string fact, string replacement)
    {
        var last = _before[^1].Snapshot;
        var facts = last.Facts.Unknown.Select(one => one.Replace(fact, replacement, StringComparison.Ordinal));
        last = last with { Facts = last.Facts with { Unknown = [.. facts] } };

        Assert.Empty(LogMergePlanner.Plan([_before[^2].Snapshot, last], _lab.Clock.Now));
    }

    [Fact]
    public async Task A_part_that_was_forgotten_before_the_lock_is_not_merged()
    {
        var isFirst = true;
        _lab.Faults = call =>
        {
            if (call.Operation == BackendOperation.Save && Interlocked.Exchange(ref isFirst, false))
                Task.Run(() => SnapshotFiles.RemoveAsync(_lab.Vault, _before[1].Snapshot, default)).Wait();
            return Fault.None;
        };

        await Merge.RunAsync(default);

        Assert.Equal("1 | 3 4 5", await DescribeAsync());
    }

    [Fact]
    public async Task No_part_is_removed_while_a_restore_has_its_lock()
    {
        var merged = await Merge.WriteAsync(default);
        await using var restore = await VaultLock.ShareAsync(_lab.Vault, _lab.Clock, default);
        using var stop = new CancellationTokenSource();
        var listings = 0;
        _lab.Faults = call =>
        {
            if (call.Operation == BackendOperation.List && ++listings == 10)
                stop.Cancel();
            return Fault.None;
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            MergedSnapshot.RemovePartsAsync(_lab.Vault, merged, _lab.Clock, stop.Token)
        );

        Assert.Equal(6, (await _lab.ChainAsync()).Count);
    }

    [Fact]
    public async Task A_segment_that_an_earlier_release_chunked_differently_is_merged()
    {
        List<BlobId> blobs = [];
        foreach (var chunk in WalLab.Segment(5).Chunk(600_000))
            blobs.Add((await _lab.Vault.SaveAsync(BlobKind.Data, chunk, default)).Id);
        var file = new Node
        {
            Name = WalLab.NameOf(5),
            Type = NodeType.File,
            Size = WalLab.SegmentBytes,
            Content = blobs,
        };
        await SnapshotFiles.SaveAsync(
            _lab.Vault,
            _before[^1].Snapshot with
            {
                Tree = await SaveTreeAsync(file),
            },
            default
        );

        Assert.Equal(5, (await Merge.RunAsync(default)).Removed);
    }

    [Fact]
    public async Task A_merged_snapshot_that_lost_files_does_not_stand_for_its_parts()
    {
        var whole = Assert.Single(await Merge.WriteAsync(default)).Whole;
        await _lab.Vault.LoadIndexAsync(default);
        var files = new StoredFiles(_lab.Vault);
        var segment = await files.FindAsync(whole.Tree, "wal/" + WalLab.NameOf(2), default);
        var tree = await SaveTreeAsync(segment!, (await files.FindAsync(whole.Tree, "parts", default))!);
        await SnapshotFiles.ReplaceAsync(_lab.Vault, whole, whole with { Tree = tree }, default);

        await Merge.RunAsync(default);

        Assert.Equal(5, (await _lab.PlanAsync(RecoveryTarget.Latest)).Count());
    }

    [Fact]
    public async Task The_next_merge_completes_one_that_was_killed()
    {
        var merged = Assert.Single(await Merge.WriteAsync(default));
        await SnapshotFiles.RemoveAsync(_lab.Vault, merged.Parts[1], default);
        Assert.Equal(5, (await _lab.PlanAsync(RecoveryTarget.Latest)).Count());

        Assert.Equal(3, (await Merge.RunAsync(default)).Removed);

        Assert.Equal(merged.Whole.Id, (await _lab.ChainAsync())[1].Snapshot.Id);
        Assert.Null((await _lab.StoreAsync([6])).Gap);
    }

    [Fact]
    public async Task The_parts_stay_if_the_merged_snapshot_was_forgotten_meanwhile()
    {
        var merged = await Merge.WriteAsync(default);
        await SnapshotFiles.RemoveAsync(_lab.Vault, merged[0].Whole, default);

        Assert.Equal(0, (await MergedSnapshot.RemovePartsAsync(_lab.Vault, merged, _lab.Clock, default)).Removed);
    }

    [Fact]
    public async Task A_part_that_was_pinned_meanwhile_stays()
    {
        var merged = await Merge.WriteAsync(default);
        await SnapshotPins.EnsureAsync(
            _lab.Vault,
            new("pin", "test", _lab.Clock.Now, [_before[2].Snapshot.Id]),
            default
        );

        await MergedSnapshot.RemovePartsAsync(_lab.Vault, merged, _lab.Clock, default);

        Assert.Equal("1 | 3 | 2 3 4 5", await DescribeAsync());
        Assert.Equal(3, (await _lab.PlanAsync(RecoveryTarget.Latest, _before[2].Snapshot.Id)).Count());
    }

    [Theory]
    [InlineData(ReservedTags.Hold, "1 | 2 | 3 | 4 5")]
    [InlineData(ReservedTags.Repaired, "1 | 2 | 3 | 4 5")]
    [InlineData("audit", "1 | 2 3 | 4 5")]
    [InlineData("hf:run=1", "1 | 2 3 4 5")]
    public async Task Tags_are_kept(string tag, string expected)
    {
        foreach (var (snapshot, _) in _before.Take(1..3))
            await SnapshotFiles.ReplaceAsync(_lab.Vault, snapshot, snapshot with { Tags = [tag] }, default);

        await Merge.RunAsync(default);

        Assert.Equal(expected, await DescribeAsync());
    }

    [Theory]
    [InlineData("damaged part")]
    [InlineData("second version")]
    [InlineData("full vault")]
    public async Task Nothing_is_removed_and_a_warning_is_given_for_a(string fault)
    {
        var last = _before[^1].Snapshot;
        if (fault == "damaged part")
            await SnapshotFiles.ReplaceAsync(_lab.Vault, last, last with { Tree = BlobId.Of("lost"u8) }, default);
        if (fault == "full vault")
            _lab.Faults = call => IsPackWrite(call) ? Fault.Full : Fault.None;
        if (fault == "second version")
        {
            await SnapshotFiles.RemoveAsync(_lab.Vault, last, default);
            await _lab.StoreAsync([5], seed: 100);
            await SnapshotFiles.SaveAsync(_lab.Vault, last, default);
            _lab.Clock.Now += TimeSpan.FromHours(1);
        }

        Assert.Equal(0, (await Merge.RunAsync(default)).Removed);
        Assert.Single(_warnings);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_parts_stay_if_the_merged_tree_or_list_cannot_be_read_back(int damagedPack)
    {
        _lab.Calls.Clear();
        var written = _lab.Calls.Where(IsPackWrite).Select(call => call.File);
        var readBack = _lab.Calls.Where(call => !IsPackWrite(call)).Select(call => call.File).Intersect(written);
        _lab.Faults = call => readBack.ToList().IndexOf(call.File) == damagedPack ? Fault.FlippedBit : Fault.None;

        await Assert.ThrowsAsync<HoldfastException>(() => Merge.RunAsync(default));

        Assert.Equal("1 | 2 | 3 | 4 | 5", await DescribeAsync());
    }

    [Fact]
    public void A_month_leaves_240_snapshots()
    {
        var first = _before[1].Snapshot;
        var month = Enumerable.Range(0, 30 * 24).Select(hour => first with { Time = first.Time.AddHours(hour) });

        Assert.Equal(240, LogMergePlanner.Plan(month, first.Time.AddDays(31)).Count);
    }

    private static bool IsPackWrite(BackendCall call) =>
        call is { Operation: BackendOperation.Save, File.Kind: VaultFileKind.Pack };

    private async Task<BlobId> SaveTreeAsync(Node segment, params Node[] beside)
    {
        var root = await new LogFileWriter(_lab.Vault, _lab.Clock).SaveTreesAsync(
            "wal",
            new([segment]),
            beside,
            default
        );
        await _lab.Vault.FlushAsync(default);
        return root;
    }

    private async Task<string> DescribeAsync()
    {
        var snapshots = (await _lab.ChainAsync()).Select(PostgresLog.SegmentsOf);
        return string.Join(" | ", snapshots.Select(all => string.Join(' ', all.Select(segment => segment.Number))));
    }
}
