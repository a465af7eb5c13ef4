using Xunit.Abstractions;

namespace Holdfast.Cli.Tests.Databases;

/// <summary>Drills, losses and replacements on real PostgreSQL.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class RestoreDrillTests(ITestOutputHelper output) : IDisposable
{
    private readonly DebianSite _site = new();

    private enum Step
    {
        Commit,
        Ship,
        Base,
        Drill,
        Loss,
        Rewind,
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.IsLong ? 8 : 1)];

    public void Dispose() => _site.Dispose();

    [Fact]
    [Slow]
    public async Task Every_archived_commit_survives_two_drills_and_the_loss_of_the_server()
    {
        await _site.CreateAsync();
        _site.Production.Sql("insert into t values (1)");
        await _site.BackUpAsync();
        var pid = File.ReadAllText($"{_site.Root}/main.pid");

        var drill = await DrillAsync([1]);
        await _site.RefusedAsync("[database.is-copy]", "backup", "--data", drill.Data);
        var archive = await CommandLineRun.OfAsync([
            "database",
            "archive",
            "--spool",
            $"{_site.Root}/spool",
            $"{drill.Data}/pg_wal/00000002.history",
        ]);
        Assert.Contains("[database.is-copy]", archive.Error, StringComparison.Ordinal);
        Assert.Equal(pid, File.ReadAllText($"{_site.Root}/main.pid"));

        _site.Production.Sql("insert into t select generate_series(2, 500)");
        await _site.ShipAsync();
        await DrillAsync(Enumerable.Range(1, 500));
        _site.Production.Sql("insert into t select generate_series(501, 1000)");
        await _site.ShipAsync();
        _site.LoseProduction();

        Assert.Equal(Enumerable.Range(1, 1000), (await _site.RestoreAsync("--replace-source")).Rows());

        // This server is lost before the vault has seen any of its WAL. Its number stays taken.
        _site.LoseProduction();
        Assert.Equal(3, (await _site.RestoreAsync("--replace-source")).Timeline());
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Slow]
    public async Task Random_histories_restore_the_rows_of_the_model(int seed)
    {
        var random = new Random(seed);
        Step[] steps = [.. Enum.GetValues<Step>(), .. random.GetItems(Enum.GetValues<Step>(), 6)];
        random.Shuffle(steps);
        int[] live = [],
            stored = [];
        var next = 1;
        HashSet<int> timelines = [1];
        await _site.CreateAsync();
        await _site.BackUpAsync();

        foreach (var step in steps.Append(Step.Loss))
        {
            output.WriteLine($"{step}: {live.Length} rows, {stored.Length} in the vault");
            if (random.Next(3) > 0)
                Commit();
            switch (step)
            {
                case Step.Commit:
                    Commit();
                    break;
                case Step.Ship:
                    await ShipAsync();
                    break;
                case Step.Base:
                    await _site.BackUpAsync();
                    stored = live;
                    break;
                case Step.Drill:
                    (await DrillAsync(stored)).Kill();
                    break;
                case Step.Loss:
                    await ReplaceAsync(stored);
                    break;
                case Step.Rewind:
                    Commit();
                    var (rows, time) = (live, _site.Production.Sql("select clock_timestamp()"));
                    Commit();
                    await ShipAsync();
                    await ReplaceAsync(rows, "--target-time", time);
                    await ShipAsync();
                    break;
            }
        }

        // Up to 2 MB of WAL, so that records cross the 1 MB segments.
        void Commit()
        {
            var count = random.Next(1, 2000);
            _site.Production.Sql($"insert into t select generate_series({next}, {next + count - 1}), repeat('x', 900)");
            live = [.. live, .. Enumerable.Range(next, count)];
            next += count;
        }

        async Task ShipAsync()
        {
            await _site.ShipAsync();
            stored = live;
        }

        async Task ReplaceAsync(int[] expected, params string[] target)
        {
            _site.LoseProduction();
            var server = await _site.RestoreAsync(["--replace-source", .. target]);
            Assert.Equal(live = expected, server.Rows());
            Assert.True(timelines.Add(server.Timeline()), "A timeline number was reused.");
        }
    }

    private async Task<DebianInstance> DrillAsync(IEnumerable<int> expected)
    {
        var copy = await _site.RestoreAsync();
        Assert.Equal(expected, copy.Rows());
        Assert.Equal(
            $"{copy.Data}\noff\n0",
            copy.Sql("show data_directory; show archive_mode; show max_logical_replication_workers")
        );
        copy.Sql("truncate t; insert into t values (-1)");
        copy.Archive();
        return copy;
    }
}
