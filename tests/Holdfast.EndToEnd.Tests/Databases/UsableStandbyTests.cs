using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>A member counts only if it can do what the status claims.</summary>
[Tier(Tier.Lab), Area(Area.PostgresOperations)]
public sealed class UsableStandbyTests(ThreeDatabaseNodes lab)
    : SharedDatabaseTests(lab, "write-timeout: 6s, health-port: 8008, parameters: { max_standby_streaming_delay: -1 }")
{
    [DatabaseFact]
    public async Task A_primary_whose_disk_hangs_fails_over_and_rejoins_when_the_disk_returns()
    {
        Primary.StallDataDisk();
        try
        {
            // Nobody writes, so only the probe can notice.
            await Database.UntilAsync(
                status => status.Flag("acceptsWrites") && status.Text("primary") != Primary.Name,
                "another primary"
            );
            await Database.WriteAsync();
            await Database.UntilListedAsync("problems", $"Member {Primary.Name}");
            Assert.Equal("503", await CheckAsync(Primary, "primary"));
        }
        finally
        {
            Primary.ResumeDataDisk();
        }
    }

    [DatabaseFact]
    public async Task When_all_disks_hang_the_status_says_so_and_the_primary_stays()
    {
        var started = await Database.SqlAsync("SELECT pg_postmaster_start_time()");
        Array.ForEach(Database.Others(), host => host.StallDataDisk());
        var write = Database.WriteAsync();
        try
        {
            var status = await Database.UntilAsync(now => now.Flag("writesStalled"), "writes have stalled");
            Assert.Equal(
                ("blocked", false, false),
                (status.Text("health"), status.Flag("acceptsWrites"), status.Flag("canFailOver"))
            );
            Assert.Equal("503", await CheckAsync(Primary, "primary"));
            await Lab.RenewedAsync(Primary);
        }
        finally
        {
            // The primary's first, or a standby would indeed do better.
            Primary.ResumeDataDisk();
            await Database.UntilEventAsync(Primary, "completes writes again");
            Array.ForEach(Database.Others(Primary), host => host.ResumeDataDisk());
        }

        await write;
        Assert.Equal(started, await Database.SqlAsync("SELECT pg_postmaster_start_time()"));
    }

    [DatabaseFact]
    public async Task Queries_that_block_replay_refuse_a_switchover_and_are_ended_by_a_failover()
    {
        await Database.SqlAsync("CREATE TABLE sales AS SELECT 1 AS n");
        foreach (var standby in Database.Others(Primary))
        {
            await Database.UntilSqlAsync("SELECT count(*) FROM sales", "1", standby);
            Database.StartClient(standby, "psql", "-c", "SELECT count(*), pg_sleep(600) FROM sales");
            await Database.UntilSqlAsync(
                "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'",
                "1",
                standby
            );
        }

        await Database.SqlAsync(
            "ALTER TABLE sales ADD note text; INSERT INTO sales SELECT 1, repeat('x', 500) FROM generate_series(1, 40000)"
        );
        var next = await Database.SynchronousAsync();
        await Database.UntilAsync(
            status =>
                Regex.IsMatch($"{status.GetProperty("warnings")}", $"Member {next.Name} has [^\"]+ of WAL to replay"),
            "a warning about the blocked replay"
        );
        await Database.WriteAsync();
        Assert.Contains("must still replay", await RefusedMoveAsync(next), StringComparison.Ordinal);

        await Primary.PowerOffAsync();
        await Database.WriteAsync();

        foreach (var standby in Database.Others(Primary))
            await Database.UntilEventAsync(standby, "blocked WAL replay");
        await Primary.PowerOnAsync();
    }

    [DatabaseFact]
    public async Task A_standby_without_a_locale_or_a_library_is_unfit_and_is_replaced()
    {
        const string Install =
            "mkdir -p /opt/needs; cp -r /usr/lib/locale/C.utf8 /usr/lib/locale/xx_XX.utf8; cp $(ls /usr/lib/postgresql/*/lib/autoinc.so | head -1) /opt/needs/";

        // The hosts share /usr, and a server sees only the mounts from before its start.
        foreach (var host in Database.Others())
            await host.ShellAsync("cp -r /usr/lib/locale /opt/locale; mount --bind /opt/locale /usr/lib/locale");
        await Database.CommandAsync("role", "stop", "orders", "--wait");
        await Database.CommandAsync("role", "start", "orders", "--wait");
        await Database.HealthyAsync();
        var unfit = await Database.SynchronousAsync();
        foreach (var host in Database.Others(unfit))
            await host.ShellAsync(Install);

        await Database.SqlAsync("CREATE FUNCTION autoinc() RETURNS trigger AS '/opt/needs/autoinc' LANGUAGE c");
        await Database.SqlAsync("CREATE DATABASE shop TEMPLATE template0 LOCALE 'xx_XX.utf8'");

        await Database.UntilListedAsync("problems", "the locale xx_XX.utf8 of database shop");
        var status = await Database.UntilListedAsync("problems", "the library /opt/needs/autoinc of database postgres");
        Assert.False(status.Member(unfit).Flag("canTakeOver"));
        await Database.SynchronousAsync(except: unfit);
        Assert.Contains("it lacks", await RefusedMoveAsync(unfit), StringComparison.Ordinal);

        await unfit.ShellAsync(Install);
        await Database.HealthyAsync();
        await Database.SqlAsync(
            "CREATE COLLATION old (provider = icu, locale = 'de', version = '1'); CREATE TABLE names (name text COLLATE old)"
        );
        await Database.UntilListedAsync("warnings", "another version of the collation old");
        await Database.SqlAsync("DROP DATABASE shop");
        await Database.SqlAsync("DROP FUNCTION autoinc");
    }

    [DatabaseFact]
    public async Task A_delayed_standby_is_neither_synchronous_nor_promoted_and_keeps_its_delay()
    {
        var delayed = await Database.SynchronousAsync();
        var other = Database.Others(Primary, delayed)[0];
        Assert.Contains(
            "the primary",
            await Database.RefusedAsync("database", "set", "orders", "--never-promote", Primary.Name),
            StringComparison.Ordinal
        );
        await SetAsync("--apply-delay", $"{delayed.Name}=1h", "--on-standby-loss", "continue");
        await Database.UntilSqlAsync("SHOW recovery_min_apply_delay", "1h", delayed);
        Assert.Same(other, await Database.SynchronousAsync(except: delayed));
        var rows = await Database.SqlAsync("SELECT count(*) FROM orders", delayed);
        await Database.WriteAsync();

        Assert.Contains("is a delayed standby", await RefusedMoveAsync(delayed), StringComparison.Ordinal);
        Assert.Equal("503", await CheckAsync(delayed, "replica"));
        await MoveAsync(other);

        await Database.HealthyAsync(status => status.Member(delayed).Flag("isDelaying"));
        Assert.Equal(rows, await Database.SqlAsync("SELECT count(*) FROM orders", delayed));
        await SetAsync("--apply-delay", "", "--on-standby-loss", "block");
        await Database.HealthyAsync(status =>
            status.Members().All(member => member.GetProperty("pendingRestart").GetArrayLength() == 0)
            && status.Member(delayed).Flag("isStreaming")
        );
    }

    private Task<string> CheckAsync(LabHost host, string path) =>
        Lab.Lab.Client.ShellAsync($"curl -s -o /dev/null -w '%{{http_code}}' http://{host.Address}:8008/{path}");
}
