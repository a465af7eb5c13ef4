using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Support;
using Holdfast.Sync.Versions;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class KeptVersionTests
{
    [Fact]
    public async Task Undo_restores_overwritten_and_deleted_files_and_keeps_what_it_replaces()
    {
        using var sync = new SyncFixture();
        var (a, b) = (sync.A, sync.B);
        await a.ShellAsync("mkdir -m 700 private; echo secret > private/file; echo first > report; touch x y z");
        await sync.SyncAsync(SyncRule.MultiWay);
        var original = await b.DumpAsync();
        await a.ShellAsync("rm -r private; echo second > report");
        await sync.SyncAsync(SyncRule.MultiWay);
        var versions = await b.VersionsAsync();
        Assert.Equal(
            ["deleted", "deleted"],
            (await b.VersionsAsync(new(SyncPath.Parse("private")))).Select(one => one.Reason)
        );
        Assert.Empty(await b.VersionsAsync(new(Since: versions[0].KeptAt.AddSeconds(1))));
        Assert.Single(versions.DistinctBy(version => version.Run));

        await using var endpoint = b.Connect();
        var results = await endpoint.RestoreVersionsAsync(
            [.. versions.Select(version => version.Id), "../x.0"],
            default
        );
        await sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal([null, null, null, "sync.version-not-found"], results.Select(result => result.Problem?.Code));
        Assert.Equal((original, original), (await b.DumpAsync(), await a.DumpAsync()));
        Assert.Equal("second\n".Length, Assert.Single(await b.VersionsAsync()).Size);
    }

    [Fact]
    public async Task Only_the_first_append_keeps_a_version_and_all_restores_of_a_connection_are_one_run()
    {
        using var sync = new SyncFixture();
        sync.B.Write("log", "1");
        await using var source = await sync.A.Connect().ScanAsync();
        await using var target = await sync.B.Connect().ScanAsync();

        foreach (var text in "12 123 1234 x2345".Split(' '))
        {
            sync.A.Write("log", text);
            await source.RefreshAsync(null, default);
            Assert.Equal(OperationOutcome.Applied, (await source.SendAsync(target, "log")).Outcome);
        }

        var versions = await sync.B.VersionsAsync();
        Assert.Equal([4, 1], versions.Select(version => version.Size));
        foreach (var version in versions)
            await target.RestoreVersionsAsync([version.Id], default);
        Assert.Equal(2, Assert.Single((await sync.B.VersionsAsync()).CountBy(version => version.Run)).Value);
    }

    [Fact]
    public async Task Thinning_spans_connections_is_reported_and_spares_local_edits()
    {
        using var sync = new SyncFixture();
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        await using var source = await sync.A.Connect().ScanAsync();
        List<string?> warnings = [];

        // The sizes tell the versions apart. They shrink, so that none is an append.
        sync.B.Write("file", new byte[100]);
        foreach (var sizes in Enumerable.Range(40, 60).Reverse().Chunk(20))
        {
            await using var target = await new LocalEndpoint(new() { Root = sync.B.Root, Time = time }).ScanAsync();
            foreach (var size in sizes)
            {
                if (size == 96)
                    sync.B.Write("file", new byte[1000]);
                if (size == 90)
                    await sync.B.ShellAsync("truncate -s 2000 $(find .holdfast/versions -name 5 -size 95c)");
                sync.A.Write("file", new byte[size]);
                await Task.WhenAll(source.RefreshAsync(null, default), target.RefreshAsync(null, default));
                var result = await source.SendAsync(target, "file");
                Assert.Equal(OperationOutcome.Applied, result.Outcome);
                warnings.Add(result.Problem?.Code);
            }
        }

        Assert.Equal(
            [.. Enumerable.Range(41, 50), 99, 100, 1000, 2000],
            (await sync.B.VersionsAsync()).Select(version => (int)version.Size).Order()
        );
        Assert.Equal("sync.versions-thinned", Assert.Single(warnings.OfType<string>()));
    }

    [Theory]
    [InlineData(1L << 20, 50, 128)]
    [InlineData(16L << 20, 10, 49)]
    [InlineData(1L << 30, 3, 11)]
    [Slow]
    public void A_month_of_rewrites_leaves_the_oldest_the_newest_and_one_of_each_week(long size, int newest, int most)
    {
        List<DeliveredVersion> all = [];
        List<DeliveredVersion> kept = [];
        for (var minute = 0; minute < 30 * 24 * 60; minute += 5)
        {
            var now = DateTimeOffset.UnixEpoch.AddMinutes(minute);
            all.Add(new(SlotOf('a', minute), now, size, 0));
            kept = [.. kept, all[^1]];
            kept = [.. kept.Except(VersionThinning.Surplus(kept, now))];
            Assert.InRange(kept.Count, Math.Min(all.Count, newest), most);
        }

        Assert.Equal(all[^newest..], kept[^newest..]);
        Assert.Empty(all.DistinctBy(version => version.KeptAt.UtcTicks / (7 * TimeSpan.TicksPerDay)).Except(kept));
    }

    [Fact]
    public void Small_versions_do_not_push_out_the_last_large_one()
    {
        long[] sizes = [2L << 30, 2L << 30, 0, 10, 20, 30];
        List<DeliveredVersion> versions =
        [
            .. sizes.Select((size, i) => new DeliveredVersion(SlotOf('a', i), DateTimeOffset.UnixEpoch, size, 0)),
        ];

        Assert.Empty(VersionThinning.Surplus(versions, DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public void The_first_version_of_the_latest_run_is_not_thinned()
    {
        List<DeliveredVersion> versions =
        [
            .. "aabbbbb".Select((run, i) => new DeliveredVersion(SlotOf(run, i), DateTimeOffset.UnixEpoch, 1 << 30, 0)),
        ];

        Assert.Equal([versions[1], versions[3]], VersionThinning.Surplus(versions, DateTimeOffset.UnixEpoch));
    }

    private static VersionSlot SlotOf(char run, int number) => new($"1970010100-30d-{new string(run, 16)}", number);

    [Fact]
    public async Task Versions_expire_after_their_own_retention_and_zero_days_keeps_none()
    {
        using var sync = new SyncFixture();
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        sync.B.Write("file", "first");

        await OverwriteAsync("second", days: 2);
        time.Advance(TimeSpan.FromDays(2));
        await OverwriteAsync("third", days: 0);
        Assert.Equal("first".Length, Assert.Single(await sync.B.VersionsAsync()).Size);

        time.Advance(TimeSpan.FromHours(1));
        await OverwriteAsync("fourth", days: 0);
        Assert.Empty(Directory.GetFileSystemEntries(sync.B[".holdfast/versions"]));
        Assert.Empty(sync.B.Partials());

        async Task OverwriteAsync(string text, int days)
        {
            sync.A.Write("file", text);
            await using var source = await sync.A.Connect().ScanAsync();
            await using var target = await new LocalEndpoint(
                new()
                {
                    Root = sync.B.Root,
                    KeepVersionsDays = days,
                    Time = time,
                }
            ).ScanAsync();
            Assert.Equal(OperationOutcome.Applied, (await source.SendAsync(target, "file")).Outcome);
        }
    }

    [Fact]
    public async Task Damage_to_any_byte_of_a_manifest_hides_one_version_and_is_reported()
    {
        using var sync = new SyncFixture();
        await sync.A.ShellAsync("echo new | tee x y z");
        await sync.B.ShellAsync("touch x y z");
        await sync.SyncAsync(SyncRule.Copy);
        var manifest = Assert.Single(Directory.GetFiles(sync.B[".holdfast"], "manifest", SearchOption.AllDirectories));
        var intact = await File.ReadAllBytesAsync(manifest);
        var all = await sync.B.VersionsAsync();
        await using var endpoint = sync.B.Connect();

        for (var i = 0; i < intact.Length; i++)
        {
            var page = await ListAsync([.. intact[..i], (byte)(intact[i] ^ 1), .. intact[(i + 1)..]]);
            Assert.Equal("sync.manifest-damaged", Assert.Single(page.Problems).Code);
            Assert.Equal((2, 2), (page.Versions.Count, page.Versions.Intersect(all).Count()));
        }

        Assert.Single((await ListAsync([])).Problems);

        // A crash cut this record off before its file was moved.
        Assert.Empty((await ListAsync([.. intact, .. intact[..20]])).Problems);

        async Task<VersionPage> ListAsync(byte[] bytes)
        {
            await File.WriteAllBytesAsync(manifest, bytes);
            var pages = await endpoint.ListVersionsAsync(new(), default).ToListAsync();
            return new([.. pages.SelectMany(page => page.Versions)], [.. pages.SelectMany(page => page.Problems)]);
        }
    }
}
