using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Files;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class ReplicatedGapTests(WorkerFolder vault) : IClassFixture<WorkerFolder>, IDisposable
{
    private readonly ReplicaSite _site = new(vault);

    [Fact]
    [Slow]
    public async Task A_gap_behind_a_new_base_backup_is_reported_and_the_next_primary_fills_it()
    {
        var a = _site.Initialize("a");
        a.Sql("create table t (n int primary key)");
        Assert.True((await _site.RunJobAsync(a, "full")).Completed);
        var b = _site.Clone("b", a);
        var lost = Write(a, 1);
        var between = a.Sql("select to_json(clock_timestamp()) #>> '{}'");
        Write(a, 2);
        b.WaitUntil($"pg_stat_file('{MemberFiles.Spool}/{lost}', true) is distinct from null");
        _site.Shell($"rm a/pg_wal/{lost} a/{MemberFiles.Spool}/{lost}");
        Assert.False((await _site.RunJobAsync(a, "log")).Completed);

        Assert.True((await _site.RunJobAsync(a, "incremental")).Completed);
        Write(a, 3);
        var run = await _site.RunJobAsync(a, "log");
        Assert.True(run.Completed, run.Reason);
        Assert.EndsWith($"the vault lacks WAL segment {lost}", run.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("has a gap at", run.Reason, StringComparison.Ordinal);
        Assert.Equal(1, run.Figures![DatabaseJob.ClosedGapsFigure]);

        b.WaitForRow(3);
        var limit = new SpoolLimit(
            run.Figures![DatabaseJob.TimelineFigure],
            run.Figures[DatabaseJob.SegmentFigure],
            run.Figures[DatabaseJob.GapFirstFigure],
            run.Figures[DatabaseJob.GapLastFigure]
        );
        DebianSite.AsPostgres(limit.TrimCommand(b.Data));
        _site.Shell($"rm -f b/pg_wal/{lost}");
        a.Kill();
        _site.Promote(b, timeline: 2);
        Write(b, 4);

        run = await _site.RunJobAsync(b, "log");
        Assert.True(run.Completed && !run.Figures!.ContainsKey(DatabaseJob.GapFirstFigure), run.Reason);
        Assert.False(run.Figures!.ContainsKey(DatabaseJob.ClosedGapsFigure), run.Reason);
        Assert.Equal(1, Assert.Single((await _site.RestoreAsync($"--target-time={between}")).Rows()));
    }

    public void Dispose() => _site.Dispose();

    /// <summary>Commits a row in a segment of its own, and returns that segment's name.</summary>
    private static string Write(DebianInstance primary, int row)
    {
        primary.Sql($"insert into t values ({row})");
        var segment = primary.Sql("select pg_walfile_name(pg_current_wal_lsn())");
        primary.Archive();
        return segment;
    }
}
