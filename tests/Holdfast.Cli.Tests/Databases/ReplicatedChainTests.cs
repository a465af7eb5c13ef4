using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Cli.Tests.Databases;

/// <summary>The backups of real members across three failovers, without a cluster.</summary>
[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class ReplicatedChainTests(WorkerFolder vault) : IClassFixture<WorkerFolder>, IDisposable
{
    private const int LostRow = 99;

    private readonly ReplicaSite _site = new(vault);
    private readonly Dictionary<int, string> _timeAfter = [];

    [Fact]
    [Slow]
    public async Task The_chain_has_no_gap_after_three_failovers_and_restores_to_every_timeline()
    {
        var a = _site.Initialize("a");
        a.Sql("create table t (n int primary key)");
        await CompleteAsync(a, "full");
        Write(a, 1);
        await ShipAndTrimAsync(a);

        // The standbys are cloned after WAL that only the primary's spool has, and that primary never returns.
        Write(a, 2, 3, 4, 5, 6);
        var (b, c) = (_site.Clone("b", a), _site.Clone("c", a));
        Write(a, 7);
        a.Sql("insert into t values (8)");
        WaitForRow(8, b, c);
        a.Kill();
        _site.Promote(b, timeline: 3);
        c.Sql($"alter system set primary_conninfo = 'host={b.Socket}'");
        c.Sql("select pg_reload_conf()");
        Write(b, 9, 10);
        WaitForRow(10, c);
        await ShipAndTrimAsync(b, c);

        // An asynchronous failover loses a commit that the vault has, in WAL and in a base backup.
        c.Sql("alter system set primary_conninfo = ''");
        c.Sql("select pg_reload_conf()");
        c.WaitUntil("not exists (select from pg_stat_wal_receiver)");
        Write(b, LostRow);
        await CompleteAsync(b, "incremental");
        await ShipAndTrimAsync(b, c);
        b.Kill();
        _site.Promote(c, timeline: 4);
        Write(c, 11, 12);
        await ShipAndTrimAsync(c);
        Assert.Contains(
            "[database.timeline-superseded]",
            (await _site.RunJobAsync(b, "log")).Reason,
            StringComparison.Ordinal
        );

        // Retention keeps the older base backup, because the newer one is on the abandoned timeline.
        var newest = PropertyValue.Of([KeyValuePair.Create("last", "1")]);
        var (_, prune) = new JobOfTest("tidy", vault.Properties(("keep", newest))).Begin("c", 1);
        Assert.True((await new WorkerInProcess("prune", prune).ResultAsync()).Completed);

        // The last primary was cloned from the vault.
        var position = c.Sql("select pg_current_wal_lsn()");
        Write(c, 13);
        var behind = _site.Seed("d", "--timeline=4", "--standby-from=1/0");
        Assert.Contains("[database.wal-missing]", behind, StringComparison.Ordinal);
        Assert.Equal("", _site.Seed("d", "--timeline=4", $"--standby-from={position}"));
        var d = _site.StartMember("d", c);
        WaitForRow(13, d);
        c.Kill();
        _site.Promote(d, timeline: 5);
        Write(d, 14, 15);
        await ShipAndTrimAsync(d);
        Assert.Equal(Enumerable.Range(1, 15), (await _site.RestoreAsync()).Rows());
        await _site.RunAsync("verify", "--scratch", _site.Root);
        await _site.RunAsync("dump", "postgres", "--output", $"{_site.Root}/dump.sql", "--scratch", _site.Root);
        var dumped = string.Join('\n', Enumerable.Range(1, 15)) + "\n\\.";
        Assert.Contains(dumped, File.ReadAllText($"{_site.Root}/dump.sql"), StringComparison.Ordinal);

        // A history file with other reasons is the same history.
        _site.Shell($"sed -i 's/no recovery target specified/ancestor/' d/pg_wal/{WalFiles.HistoryName(3)}");
        await CompleteAsync(d, "incremental");

        foreach (var last in (int[])[5, 9, 11, 14])
            Assert.Equal(Enumerable.Range(1, last), (await _site.RestoreAsync(TargetAfter(last))).Rows());
        await CheckLostCommitAsync();
        await CheckNewRoleAsync();

        // Another server with the same timeline number would find its segments "stored" by name.
        File.WriteAllText($"{d.Data}/pg_wal/{WalFiles.HistoryName(5)}", "1\t0/100028\tanother promotion\n");
        Assert.Contains(
            "[database.timeline-superseded]",
            (await _site.RunJobAsync(d, "log")).Reason,
            StringComparison.Ordinal
        );
    }

    public void Dispose() => _site.Dispose();

    private async Task CheckLostCommitAsync()
    {
        var unclear = await _site.TryAsync("restore", $"--target={_site.Root}/unclear", TargetAfter(LostRow));
        Assert.Contains("[database.timelines-diverged]", unclear.Error, StringComparison.Ordinal);
        var copy = await _site.RestoreAsync("--timeline=3");

        Assert.Equal([.. Enumerable.Range(1, 10), LostRow], copy.Rows());
        Assert.Empty(Directory.EnumerateFileSystemEntries(copy.Data, "holdfast_*"));
        Assert.Equal("", copy.Sql("show primary_conninfo"));
        Assert.DoesNotContain(
            MemberFiles.Spool,
            File.ReadAllText($"{copy.Data}/postgresql.conf"),
            StringComparison.Ordinal
        );
    }

    private async Task CheckNewRoleAsync()
    {
        var early = _site.Seed("e", "--target-time=2001-01-01T00:00:00Z");
        Assert.Contains("[database.target-too-early]", early, StringComparison.Ordinal);

        // The database user can replace the target by a link to a directory that only root may write to.
        var roots = Directory.CreateDirectory($"{_site.Root}/roots").FullName;
        _site.Shell("ln -s roots link");
        Assert.EndsWith("failed\n", _site.Seed("link"), StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(roots));

        Assert.Equal("", _site.Seed("e", TargetAfter(9)));
        var copy = _site.StartMember("e", upstream: null);

        Assert.Equal(Enumerable.Range(1, 9), copy.Rows());
        Assert.Equal((6, "always"), (copy.Timeline(), copy.Sql("show archive_mode")));
        Write(copy, 50);
        foreach (var type in (string[])["log", "full"])
        {
            Assert.Contains(
                "[database.is-copy]",
                (await _site.RunJobAsync(copy, type)).Reason,
                StringComparison.Ordinal
            );
            await CompleteAsync(copy, type, "own-name");
        }
    }

    private string TargetAfter(int row) => $"--target-time={_timeAfter[row]}";

    /// <summary>Commits each row in a segment of its own.</summary>
    private void Write(DebianInstance primary, params int[] rows)
    {
        foreach (var row in rows)
        {
            primary.Sql($"insert into t values ({row})");
            _timeAfter[row] = primary.Sql("select to_json(clock_timestamp()) #>> '{}'");
            primary.Archive();
        }
    }

    private static void WaitForRow(int row, params DebianInstance[] standbys)
    {
        foreach (var standby in standbys)
            standby.WaitForRow(row);
    }

    private async Task<IReadOnlyDictionary<string, long>> CompleteAsync(
        DebianInstance member,
        string type,
        string database = "db"
    )
    {
        var result = await _site.RunJobAsync(member, type, database);
        Assert.True(result.Completed, result.Reason);
        return result.Figures!;
    }

    private async Task ShipAndTrimAsync(DebianInstance primary, params DebianInstance[] standbys)
    {
        var figures = await CompleteAsync(primary, "log");
        var limit = new SpoolLimit(figures[DatabaseJob.TimelineFigure], figures[DatabaseJob.SegmentFigure]);
        foreach (var member in standbys.Append(primary))
            Assert.True(SpoolUsage.Parse(DebianSite.AsPostgres(limit.TrimCommand(member.Data))).FreeBytes > 0);

        Assert.Empty(new WalSpool($"{primary.Data}/{MemberFiles.Spool}").List());
        Assert.Null((await _site.RunJobAsync(primary, "log")).Snapshot);
    }
}
