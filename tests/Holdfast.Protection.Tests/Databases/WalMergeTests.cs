using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class WalMergeTests : IAsyncLifetime
{
    private readonly List<string> _warnings = [];
    private WalLab _lab = null!;
    private IReadOnlyList<DatabaseSnapshot> _before = [];

    private WalMerge Merge => new(_lab.Vault, _warnings.Add, _lab.Clock);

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
    public async Task A_merged_snapshot_that_was_copied_replaces_those_of_the_target()
    {
        var whole = Assert.Single(await Merge.WriteAsync(default)).Whole;
        // Snapshots with the same time are sorted by their random IDs.
        for (var own = 0; own < 8; own++)
            await SnapshotFiles.SaveAsync(_lab.Vault, whole, default);
        var copy = await SnapshotFiles.SaveAsync(_lab.Vault, CopiedSnapshot.Of(whole), default);

        await Merge.RunAsync(default);

        Assert.Equal(copy.Id, Assert.Single(await _lab.ChainAsync(), entry => !entry.IsBase).Snapshot.Id);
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
    }

    [Theory]
    [InlineData(ReservedTags.Hold, "1 | 2 | 3 | 4 5")]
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

    [Fact]
    public async Task The_parts_stay_if_the_merged_tree_cannot_be_read_back()
    {
        _lab.Faults = call => IsPackWrite(call) ? Fault.LostRename : Fault.None;

        await Assert.ThrowsAsync<HoldfastException>(() => Merge.RunAsync(default));

        Assert.Equal("1 | 2 | 3 | 4 | 5", await DescribeAsync());
    }

    [Fact]
    public void A_month_leaves_240_snapshots()
    {
        var first = _before[1].Snapshot;
        var month = Enumerable.Range(0, 30 * 24).Select(hour => first with { Time = first.Time.AddHours(hour) });

        Assert.Equal(240, WalMergePlanner.Plan(month, first.Time.AddDays(31)).Count);
    }

    private static bool IsPackWrite(BackendCall call) =>
        call is { Operation: BackendOperation.Save, File.Kind: VaultFileKind.Pack };

    private async Task<string> DescribeAsync()
    {
        var snapshots = (await _lab.ChainAsync()).Select(PostgresLog.SegmentsOf);
        return string.Join(" | ", snapshots.Select(all => string.Join(' ', all.Select(segment => segment.Number))));
    }
}
