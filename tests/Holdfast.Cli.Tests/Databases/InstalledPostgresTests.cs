using System.Text.Json;
using Holdfast.Protection.Tests.Databases;

namespace Holdfast.Cli.Tests.Databases;

/// <summary>PostgreSQL as administrators install and configure it.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
[Slow]
public sealed class InstalledPostgresTests : IDisposable
{
    private readonly DebianSite _site = new();

    private string Root => _site.Root;

    public void Dispose() => _site.Dispose();

    [Fact]
    public async Task Symlinks_and_included_files_are_restored_without_any_file_of_the_source()
    {
        await _site.CreateAsync(
            $"""
            mkdir disk; mv live disk/data; ln -s disk/data live
            for d in base/5 pg_xact pg_wal; do mv live/$d disk/; ln -s {Root}/disk/$(basename $d) live/$d; done
            mkdir disk/space; ln -s disk/space space
            echo "work_mem = '7MB'" >disk/more.conf
            echo "INCLUDE '{Root}/disk/more.conf' # tuning" >config/conf.d/more.conf
            echo 'postgres # the only one' >config/admins; echo 'local all @admins trust' >config/pg_hba.conf
            """
        );
        _site.Production.Sql($"create tablespace far location '{Root}/space'");
        _site.Production.Sql("insert into t values (1); create table u tablespace far as select 2 n");
        await _site.BackUpAsync();
        _site.Production.Kill();
        _site.StartSource("-c max_connections=150"); // Only the WAL records this.
        await _site.ShipAsync();
        _site.Production.Kill();
        _site.Shell("rm -r disk etc");

        var copy = await _site.RestoreAsync();

        Assert.Equal("1|2\n7MB\n150", copy.Sql("select t.n, u.n from t, u; show work_mem; show max_connections"));
    }

    [Fact]
    public async Task A_tablespace_created_after_the_base_is_never_replayed_into_the_source()
    {
        await _site.CreateAsync("mkdir space");
        await _site.BackUpAsync();
        var before = _site.Production.Sql("select clock_timestamp()");
        _site.Production.Sql("insert into t values (1)");
        _site.Production.Sql($"create tablespace far location '{Root}/space'");
        _site.Production.Sql("alter table t set tablespace far");
        await _site.ShipAsync();

        const string Reason = "A tablespace was created";
        await _site.RefusedAsync(Reason, "restore", "--target", $"{Root}/no");
        await _site.RefusedAsync(Reason, "restore", "--target", $"{Root}/no", "--replace-source");
        await _site.RefusedAsync(Reason, "verify", "--scratch", Root);
        await _site.RefusedAsync(Reason, "dump", "postgres", "--output", $"{Root}/dump", "--scratch", Root);
        Assert.Empty((await _site.RestoreAsync("--target-time", before)).Rows());

        _site.LoseProduction();
        _site.Shell("rm -r space");
        await _site.RunAsync("restore", "--target", $"{Root}/no", "--replace-source");
        Assert.True(Directory.Exists($"{Root}/space"));
    }

    [Fact]
    [Slow]
    public async Task Verification_and_dumps_cope_with_timeouts_temporary_tables_partitions_and_odd_names()
    {
        const string Name = "port=1 it's";
        await _site.CreateAsync($"mkdir bin; ln -s {DebianSite.Programs}/p* bin; rm bin/pg_amcheck");
        _site.Production.Sql($"create database \"{Name}\"");
        _site.Production.Sql(
            """
            create table parts (what text) partition by list (what);
            create table "Rest" partition of parts default; insert into parts values ('in a partition')
            """,
            Name
        );
        // A crash leaves a temporary table in the catalog, as a session that is open during the backup does.
        Assert.Throws<InvalidOperationException>(() =>
            _site.Production.Sql(
                $"""
                create temp table x as select 1; insert into t values (1);
                alter role postgres set statement_timeout = 1; alter role postgres set default_transaction_read_only = on;
                commit; copy t to program '{DebianSite.Programs}/pg_ctl -D . -m immediate stop'
                """
            )
        );
        _site.Shell("timeout 120 sh -c 'while test -e live/postmaster.pid; do :; done'");
        _site.StartSource("-c autovacuum=off");
        var first = JsonElement
            .Parse((await _site.BackUpAsync()).Out.Trim().Split('\n')[^1])
            .GetProperty("snapshot")
            .GetString()!;
        await _site.BackUpAsync();

        var verified = await _site.RunAsync(
            "verify",
            "--base",
            first,
            "--immediate",
            "--scratch",
            Root,
            "--programs",
            $"{Root}/bin"
        );
        await _site.RunAsync("dump", Name, "--table", "par*", "--output", $"{Root}/dump", "--scratch", Root);

        Assert.Contains($"(checks: 1 skipped, 2 passed): base {first[..8]}", verified.Out, StringComparison.Ordinal);
        Assert.Contains("in a partition", File.ReadAllText($"{Root}/dump"), StringComparison.Ordinal);
        await _site.RefusedAsync(
            "typo",
            "dump",
            Name,
            "--table",
            "parts",
            "--table",
            "typo",
            "--output",
            $"{Root}/no",
            "--scratch",
            Root
        );
    }

    [Fact]
    public async Task A_failing_archive_command_is_reported_by_base_and_WAL_backups()
    {
        await _site.CreateAsync("chmod 500 spool");

        var backup = await _site.BackUpAsync();
        var nothingArrived = await _site.TryAsync("log", [], new TenMinutesLater());
        _site.Shell("chmod 700 spool");
        _site.Production.Sql("insert into t values (1)");
        await _site.ShipAsync();
        var idle = await _site.TryAsync("log", [], new TenMinutesLater());
        _site.Shell("chmod 500 spool");
        _site.Production.Sql("insert into t values (2); select pg_switch_wal()");
        var stuck = await _site.TryAsync("log", [], new TenMinutesLater());

        Assert.Equal((4, 0, 4), (nothingArrived.Exit, idle.Exit, stuck.Exit));
        Assert.All([backup, nothingArrived, stuck], ran =>
            Assert.Contains("WAL archiving is failing", ran.Error, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task WAL_that_never_reached_the_vault_fails_every_WAL_backup_until_the_next_base()
    {
        const string Gap = "[database.wal-missing]";
        await _site.CreateAsync();
        await _site.BackUpAsync();
        _site.Production.Sql("insert into t values (1)");
        _site.Production.Archive();
        _site.Production.Sql("checkpoint");
        await _site.RunAsync("log");
        await _site.RunAsync("log"); // An idle server.

        // The same as an archive_command of /bin/true, or one that writes to another directory.
        _site.Production.Sql("insert into t values (2)");
        _site.Production.Archive();
        _site.Shell("rm spool/*");
        _site.Production.Sql("checkpoint");
        await _site.RefusedAsync(Gap, "log");

        _site.Production.Sql("insert into t values (3)");
        _site.Production.Archive();
        await _site.RefusedAsync(Gap, "log");
        Assert.Empty(Directory.GetFiles($"{Root}/spool"));
        await _site.RefusedAsync(Gap, "log");

        await _site.BackUpAsync();
        await _site.ShipAsync();
        await _site.RunAsync("log");
        Assert.Equal(Enumerable.Range(1, 3), (await _site.RestoreAsync()).Rows());
    }

    [Fact]
    public async Task A_full_disk_is_reported_and_leaves_no_directory_that_starts()
    {
        await _site.CreateAsync("mkdir small");
        await _site.BackUpAsync();
        PostgresServer.Run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", $"{Root}/small");
        try
        {
            var restore = await _site.TryAsync("restore", ["--target", $"{Root}/small/data"]);
            var verify = await _site.TryAsync("verify", ["--scratch", $"{Root}/small"]);

            Assert.All([restore, verify], ran =>
                Assert.Contains("[database.write-failed]", ran.Error, StringComparison.Ordinal)
            );
            Assert.False(File.Exists($"{Root}/small/data/global/pg_control"));
        }
        finally
        {
            PostgresServer.Run("umount", $"{Root}/small");
        }
    }

    [Fact]
    public async Task An_unreadable_snapshot_fails_verification_and_a_replacement_that_cannot_archive_is_noticed()
    {
        await _site.CreateAsync();
        await _site.BackUpAsync();
        await _site.ShipAsync();
        _site.LoseProduction();
        _site.Shell("chmod 500 spool");
        await _site.RestoreAsync("--replace-source");

        var log = await _site.TryAsync("log", [], new TenMinutesLater());
        File.WriteAllBytes($"{Root}/vault/snapshots/{new string('a', 64)}", new byte[100]);
        var preview = await _site.RunAsync("restore", "--target", $"{Root}/no", "--dry-run", "--json");

        Assert.Contains("[database.archive-failing]", log.Error, StringComparison.Ordinal);
        Assert.Contains("latest commits", preview.Out, StringComparison.Ordinal);
        await _site.RefusedAsync("failed   all snapshots are readable", "verify", "--scratch", Root);
    }

    [Theory]
    [InlineData(false, "replay stopped at")]
    [InlineData(true, "is damaged or comes from another server")]
    public async Task WAL_that_was_damaged_before_it_was_stored_fails_verification(bool wholePage, string reason)
    {
        await _site.CreateAsync();
        await _site.BackUpAsync();
        _site.Production.Sql("insert into t select generate_series(1, 2000), repeat('x', 900)");
        _site.Production.Archive();
        var segment = Directory
            .GetFiles($"{Root}/spool")
            .Where(file => !Path.HasExtension(file))
            .Order(StringComparer.Ordinal)
            .ToList()[^2];
        var content = File.ReadAllBytes(segment);
        if (wholePage)
            content.AsSpan(10 * 8192, 8192).Clear();
        else
            content[content.AsSpan().IndexOf("xxxxxxxx"u8)] = 0;
        File.WriteAllBytes(segment, content);
        await _site.RunAsync("log");

        await _site.RefusedAsync(reason, "verify", "--scratch", Root);
    }

    private sealed class TenMinutesLater : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(10);
    }
}
