using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class WalAppendTests : IAsyncLifetime
{
    private WalLab _lab = null!;

    private string Summary => Assert.Single(Directory.GetFiles(_lab.PathOf("a/series-v1")));

    public async Task InitializeAsync()
    {
        _lab = await WalLab.CreateAsync();
        await _lab.AddBaseAsync(1);
        await _lab.StoreAsync([2, 3, 4]);
    }

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    [Fact]
    public async Task The_usual_run_reads_no_snapshot_and_no_index_and_does_not_grow()
    {
        var (requests, bytes) = (_lab.Calls.Count, new FileInfo(Summary).Length);

        await _lab.StoreAsync([5, 6, 7]);

        Assert.Equal((false, requests), (_lab.HasListed, _lab.Calls.Count));
        Assert.InRange(new FileInfo(Summary).Length, bytes - 50, bytes + 50);
        Assert.Null((await _lab.RunAsync()).Stored);
        Assert.False(_lab.HasListed);
        Assert.Equal(7, (await _lab.PlanAsync(RecoveryTarget.Latest)).Count());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_clone_that_has_a_copy_of_the_cache_is_refused(bool isPrunedMeanwhile)
    {
        Directory.CreateDirectory(_lab.PathOf("clone/series-v1"));
        File.Copy(Summary, _lab.PathOf("clone/series-v1/" + Path.GetFileName(Summary)));
        await _lab.StoreAsync([5]);
        if (isPrunedMeanwhile)
            await RemoveMarkersAsync();

        var error = await Assert.ThrowsAsync<HoldfastException>(() => _lab.StoreAsync([5], "clone", seed: 100));

        Assert.Equal("database.log-differs", error.Code);
        Assert.Single(_lab.Spool.List());
    }

    [Fact]
    public async Task A_long_chain_is_continued_without_its_index_but_still_refuses_another_version_of_a_segment()
    {
        await _lab.StoreAsync([.. Enumerable.Range(5, 50).Select(number => (ulong)number)]);

        await _lab.StoreAsync([55], "after-failover");
        Assert.InRange(_lab.Calls.Count, 50, 100);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => _lab.StoreAsync([55], "clone", seed: 100));
        Assert.Equal("database.log-differs", error.Code);
        await _lab.StoreAsync([55], "retry");
    }

    [Fact]
    public async Task A_run_that_cannot_read_the_data_directory_warns_and_stores_the_spool()
    {
        await _lab.AddBaseAsync(5, KeyValuePair.Create(ArchiveHealth.DataFolderFact, _lab.PathOf("data")));
        File.WriteAllBytes(_lab.Spool.PathOf(WalLab.NameOf(5)), WalLab.Segment(5));

        var result = await _lab.RunAsync();

        Assert.NotNull(result.Stored);
        Assert.Contains($"'{_lab.PathOf("data")}' cannot be read", result.Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("archive_status/000000010000000000000006.ready")]
    [InlineData("000000010000000000000006")]
    public async Task A_run_that_leaves_WAL_on_a_stopped_server_reports_the_time_that_it_secured(string left)
    {
        Directory.CreateDirectory(_lab.PathOf("data/global"));
        Directory.CreateDirectory(_lab.PathOf("data/pg_wal/archive_status"));
        File.WriteAllBytes(_lab.PathOf("data/global/pg_control"), [7, .. new byte[63]]);
        await _lab.AddBaseAsync(5, KeyValuePair.Create(ArchiveHealth.DataFolderFact, _lab.PathOf("data")));
        var written = _lab.Clock.Now += TimeSpan.FromSeconds(5);
        await _lab.StoreAsync([5]);
        Assert.True(await _lab.RunAsync() is { Warning: null, SecuredUntil: null });

        File.WriteAllBytes(_lab.PathOf("data/pg_wal/" + left), WalLab.Segment(6));

        Assert.Equal(written, (await _lab.RunAsync()).SecuredUntil);
    }

    [Theory]
    [InlineData("forgotten base")]
    [InlineData("new timeline")]
    [InlineData("failed run")]
    public async Task The_summary_is_not_trusted_after_a(string change)
    {
        if (change == "forgotten base")
            await SnapshotFiles.RemoveAsync(_lab.Vault, (await _lab.ChainAsync())[0].Snapshot, default);
        if (change == "new timeline")
            File.WriteAllText(_lab.Spool.PathOf("00000002.history"), "1\t0/600000\tpromoted\n");
        if (change == "failed run")
        {
            _lab.Faults = call => call.File.Kind == VaultFileKind.Pack ? Fault.Full : Fault.None;
            await Assert.ThrowsAsync<HoldfastException>(() => _lab.StoreAsync([5]));
            _lab.Faults = _ => Fault.None;
        }

        await _lab.StoreAsync([5]);

        Assert.True(_lab.HasListed);
    }

    [Fact]
    public async Task A_summary_serves_only_its_own_writer_and_series()
    {
        await using var vault = await _lab.OpenAsync();
        var (own, other) = (Summary, new SeriesCache(vault, "other"));
        other.Write(new("", default, []));
        File.Copy(own, Directory.GetFiles(_lab.PathOf("a/series-v1")).Single(file => file != own), overwrite: true);

        Assert.Null(other.Read());
        Assert.False((await OpenChainAsync(vault)).IsListed);
        Assert.True((await OpenChainAsync(vault, "another spool")).IsListed);
    }

    [Fact]
    public async Task A_refusal_by_the_summary_is_checked_against_a_listing()
    {
        await using var vault = await _lab.OpenAsync();
        var chain = await OpenChainAsync(vault);

        Assert.Equal(
            4,
            await chain.CheckAsync(() => chain.IsListed ? chain.Entries.Count : throw WalGaps.Error(""), default)
        );
    }

    [Fact]
    public async Task An_append_does_not_rely_on_an_index_from_before_its_lock()
    {
        await using var vault = await _lab.OpenAsync();
        await vault.LoadIndexAsync(default);

        await (await OpenChainAsync(vault)).BeginAppendAsync(bytes: 0, default);

        Assert.True((await vault.SaveAsync(BlobKind.Data, WalLab.Segment(2), default)).IsNew);
    }

    [Fact]
    public async Task A_run_that_another_writer_overtook_leaves_no_summary()
    {
        await using var vault = await _lab.OpenAsync();
        await using var held = await VaultLock.ShareAsync(vault, _lab.Clock, default);
        var chain = await OpenChainAsync(vault);
        await _lab.StoreAsync([6], "clone");
        var path = _lab.PathOf(WalLab.NameOf(5));
        File.WriteAllBytes(path, WalLab.Segment(5));
        await new PostgresLogBackup(vault, held, _lab.Clock).StoreAsync(chain, new(_lab.Spool, [path]), default);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => _lab.StoreAsync([6], seed: 100));

        Assert.Equal("database.log-differs", error.Code);
    }

    [Fact]
    public async Task A_server_that_was_rolled_back_is_refused()
    {
        var error = await Assert.ThrowsAsync<HoldfastException>(() => _lab.StoreAsync([3], seed: 100));

        Assert.Equal("database.log-differs", error.Code);
    }

    [Fact]
    public async Task A_gap_is_reported_until_the_next_base_and_then_as_closed()
    {
        Assert.NotNull((await _lab.StoreAsync([6])).Gap);
        await _lab.AddBaseAsync(7);

        var later = await _lab.StoreAsync([7, 8]);

        Assert.Equal((null, 1, false), (later.Gap, later.ClosedGaps.Count, _lab.HasListed));
    }

    [Fact]
    public async Task WAL_that_was_stored_without_a_marker_is_no_gap()
    {
        _lab.Faults = call => call.File.Kind == VaultFileKind.Index ? Fault.LostRename : Fault.None;
        await _lab.StoreAsync([5], "older release");
        _lab.Faults = _ => Fault.None;

        Assert.Null((await _lab.StoreAsync([6])).Gap);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 60)]
    [InlineData(3, 0)]
    public async Task A_forgotten_snapshot_is_reported_as_a_gap(int position, int minutesLater)
    {
        await SnapshotFiles.RemoveAsync(_lab.Vault, (await _lab.ChainAsync())[position].Snapshot, default);
        _lab.Clock.Now += TimeSpan.FromMinutes(minutesLater);

        Assert.NotNull((await _lab.StoreAsync([5])).Gap);
    }

    [Theory]
    [InlineData("prune")]
    [InlineData("torn cache")]
    public async Task An_idle_database_lists_only_once_after_a(string change)
    {
        if (change == "prune")
            await RemoveMarkersAsync();
        else
            File.WriteAllBytes(Summary, File.ReadAllBytes(Summary)[..10]);

        await _lab.RunAsync();
        Assert.True(_lab.HasListed);
        await _lab.RunAsync();
        Assert.False(_lab.HasListed);
    }

    [Fact]
    public async Task A_run_that_fails_at_any_write_loses_nothing()
    {
        // Two packs, an index file, a marker and the snapshot.
        for (var failing = 1UL; failing <= 5; failing++)
        {
            var writes = 0UL;
            _lab.Faults = call =>
                call is { Operation: BackendOperation.Save, File.Kind: not VaultFileKind.Lock }
                && Interlocked.Increment(ref writes) == failing
                    ? Fault.LostAnswer
                    : Fault.None;
            await Assert.ThrowsAsync<HoldfastException>(() => _lab.StoreAsync([4 + failing]));
            Assert.Null((await _lab.RunAsync()).Stored!.Gap);
        }

        Assert.Equal(9, (await _lab.PlanAsync(RecoveryTarget.Latest)).Count());
    }

    [Fact]
    public async Task A_restore_reads_only_the_trees_of_its_own_WAL()
    {
        await _lab.AddBaseAsync(5);
        await _lab.StoreAsync([6]);
        var target = new RecoveryTarget.Moment(_lab.Clock.Now.AddSeconds(-1));
        await _lab.StoreAsync([7, 8, 9]);

        Assert.Equal(new ulong[] { 5, 6, 7, 8 }.Select(WalLab.NameOf), await _lab.PlanAsync(target));
        Assert.Equal(4, _lab.Calls.DistinctBy(call => call.File).Count());
    }

    [Fact]
    public async Task A_fetch_stages_the_following_segments_but_only_those_that_were_scanned()
    {
        var staged = new WalSpool(Directory.CreateDirectory(_lab.PathOf("data/holdfast/wal")).FullName);
        var target = Directory.CreateDirectory(_lab.PathOf("data/pg_wal")).FullName + "/RECOVERYXLOG";
        File.WriteAllLines(staged.PathOf("scanned"), new ulong[] { 1, 2, 3 }.Select(WalLab.NameOf));
        File.WriteAllText(staged.PathOf(WalLab.NameOf(1)), "replayed");

        // The index is stale, as it is after a concurrent prune.
        await new PostgresLogFetch(_lab.Vault).RunAsync("orders", null, WalLab.NameOf(2), target, default);

        Assert.True(WalLab.Segment(2).SequenceEqual(File.ReadAllBytes(target)));
        Assert.True(WalLab.Segment(3).SequenceEqual(File.ReadAllBytes(staged.PathOf(Assert.Single(staged.List())))));
    }

    private async Task<LogChain> OpenChainAsync(VaultRepository vault, string? writer = null)
    {
        var chain = new LogChain(vault, PostgresEngine.EngineName, "orders", _lab.Clock);
        await chain.OpenAsync(writer ?? _lab.Spool.Folder, default);
        return chain;
    }

    private async Task RemoveMarkersAsync()
    {
        var files = await _lab.Vault.Backend.ListAsync(VaultFileKind.Index, default).ToListAsync();
        foreach (var marker in files.Where(file => file.Length == AppendMarkers.FileBytes))
            await _lab.Vault.Backend.RemoveAsync(marker.File, default);
    }
}
