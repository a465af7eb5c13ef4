using Holdfast.Linux.Files;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.FileBackups;
using Holdfast.Vault.Snapshots;
using static Holdfast.Protection.Tests.Databases.FileBackupLab;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>File backups of a real server. Each copy is restored, started and checked.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class PostgresFileBackupTests : IAsyncLifetime
{
    private const string Sum = "select count(*) || ' ' || sum(amount) from accounts";

    private FileBackupLab _lab = null!;
    private PostgresServer _server = null!;

    private string Data => _server.Data;

    // These two sort before the data directory, so the walk meets them first.
    private string WalDisk => _lab.PathOf("a-wal");

    private string TablespaceDisk => _lab.PathOf("a-space");

    public async Task InitializeAsync()
    {
        _lab = await CreateAsync();
        _server = PostgresServer.Create();
        _server.Ask(
            "create table accounts (id int primary key, amount int); insert into accounts select generate_series(1, 1000), 0"
        );
    }

    public async Task DisposeAsync()
    {
        _server.Dispose();
        await _lab.DisposeAsync();
    }

    [RootFact]
    public async Task A_server_on_three_disks_is_consistent_although_checkpoints_pass_during_the_backup()
    {
        MoveWal();
        PostgresServer.Run("install", "-d", "-o", "postgres", "-m", "700", TablespaceDisk);
        _server.Ask($"create tablespace far location '{TablespaceDisk}'");
        _server.Ask("alter index accounts_pkey set tablespace far");
        _lab.WhenReading(Data, () => WriteAndRecycle(_server));

        var result = await _lab.BackUpAsync(Request(TablespaceDisk, WalDisk, Data));

        Assert.Equal(DatabaseMethod.BackupApi, Assert.Single(result.Databases).Method);
        Assert.Equal(SnapshotConsistency.Application, result.Consistency);
        Assert.Null(await _lab.FindAsync(result.Tree, $"{Data}/postmaster.pid"));
        Assert.Equal("2000 3000", await RestoreAndCheckAsync(result, Data));
        await Wait.AssertAsync(() => Assert.Equal("0", _server.Ask("select count(*) from pg_replication_slots")));
    }

    [RootFact]
    public async Task A_running_server_that_cannot_be_backed_up_is_left_out_of_an_incomplete_snapshot()
    {
        File.WriteAllText(_lab.PathOf("notes"), "other data");
        Reject();

        var (snapshot, result) = await new FileBackup(_lab.Vault, TimeProvider.System).RunAsync(
            new() { Host = "a", Trees = Request(Data, _lab.PathOf("notes")) with { Databases = null } },
            default
        );

        var error = Assert.Single(result.Databases).ToError();
        Assert.Equal("backup.database-unprotected", error?.Code);
        Assert.Contains("pg_hba.conf rejects", error!.Message, StringComparison.Ordinal);
        Assert.True(snapshot.Facts.IsIncomplete);
        Assert.Equal([Data], snapshot.Facts.MissedSources);
        Assert.Contains(Data, snapshot.Facts.Coverage!.Skipped);
        Assert.Null(await _lab.FindAsync(snapshot.Tree, $"{Data}/base"));
        Assert.NotNull(await _lab.FindAsync(snapshot.Tree, _lab.PathOf("notes")));
    }

    [RootFact, Slow]
    public async Task Every_backup_under_write_load_balances()
    {
        string[] bench = ["-h", _server.Socket, "-U", "postgres"];
        PostgresServer.Run($"{PostgresServer.Programs}/pgbench", [.. bench, "-i", "-q", "postgres"]);
        File.WriteAllText(_lab.PathOf("checkpoint.sql"), "checkpoint;\n");
        using var writer = TestProcess.Start(
            $"{PostgresServer.Programs}/pgbench",
            [.. bench, "-n", "-T", "600", "-R", "200", "postgres"]
        );
        using var checkpoints = TestProcess.Start(
            $"{PostgresServer.Programs}/pgbench",
            [.. bench, "-n", "-T", "600", "-R", "10", "-f", _lab.PathOf("checkpoint.sql"), "postgres"]
        );
        await Wait.AssertAsync(() => Assert.NotEqual("0", _server.Ask("select count(*) from pgbench_history")));
        const string Balances = """
            select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history)
              and (select sum(bbalance) from pgbench_branches) = (select sum(delta) from pgbench_history)
            """;

        BackupResult? last = null;
        for (var round = 0; round < 3; round++)
        {
            last = await _lab.BackUpAsync(Request(Data) with { Parent = last?.Tree, Readers = 3 });
            Assert.Equal("t", await RestoreAndCheckAsync(last, Data, Balances));
        }

        Assert.False(writer.HasExited || checkpoints.HasExited);
    }

    [RootFact, Slow]
    public async Task Unchanged_files_are_reused_only_until_the_server_restarts()
    {
        var last = await _lab.BackUpAsync(Request(Data));
        var whole = last.Counts.ReadBytes;

        await Wait.AssertAsync(async () =>
        {
            last = await _lab.BackUpAsync(Request(Data) with { Parent = last.Tree });
            Assert.InRange(last.Counts.ReadBytes, 0, whole / 4);
        });
        _server.Stop();
        _server.Start();
        var restarted = await _lab.BackUpAsync(Request(Data) with { Parent = last.Tree });

        Assert.Equal("1000 0", await RestoreAndCheckAsync(last, Data));
        Assert.InRange(restarted.Counts.ReadBytes, whole * 9 / 10, long.MaxValue);
    }

    [RootFact, Slow]
    public async Task A_data_directory_is_found_when_its_entries_or_its_wal_are_sources_of_their_own()
    {
        _lab.WhenReading(Data, () => WriteAndRecycle(_server));

        var nested = await _lab.BackUpAsync(Request(Data, $"{Data}/pg_wal"));
        var entries = await _lab.BackUpAsync(Request(Directory.GetFileSystemEntries(Data)));
        var partial = await _lab.BackUpAsync(Request($"{Data}/base"));

        Assert.Equal("2000 3000", await RestoreAndCheckAsync(nested, Data));
        Assert.Equal("2000 3000", await RestoreAndCheckAsync(entries, Data));
        AssertFailed(partial, "is not among the backup's paths");
    }

    [RootFact, Slow]
    public async Task A_backup_that_lacks_a_part_of_the_database_fails_unless_all_of_it_is_excluded()
    {
        MoveWal();
        BackupRequest Without(string pattern) =>
            Request(Data, WalDisk) with
            {
                Filter = new() { Excludes = new([pattern]) },
            };

        AssertFailed(await _lab.BackUpAsync(Request(Data)), $"its WAL directory {WalDisk}/wal is not in the backup");
        AssertFailed(await _lab.BackUpAsync(Without("pg_xact")), "pg_xact is excluded");
        AssertFailed(await _lab.BackUpAsync(Without($"{WalDisk}/wal/0*")), "is excluded");
        Assert.Empty((await _lab.BackUpAsync(Without($"{Data}/*"))).Databases);
        Assert.Equal(
            DatabaseMethod.BackupApi,
            Assert.Single((await _lab.BackUpAsync(Without("*.conf"))).Databases).Method
        );
        _server.Stop();
        AssertFailed(await _lab.BackUpAsync(Request(Data)), "is not in the backup");
        PostgresServer.Run("mv", $"{Data}/pg_xact", WalDisk);
        File.CreateSymbolicLink($"{Data}/pg_xact", $"{WalDisk}/pg_xact");
        AssertFailed(await _lab.BackUpAsync(Request(Data, WalDisk)), "pg_xact is a symlink");
    }

    [RootFact, Slow]
    public async Task A_stopped_server_is_copied_as_files_unless_it_starts_meanwhile()
    {
        _server.Stop();
        var stopped = await _lab.BackUpAsync(Request(Data));
        _lab.WhenReading(Data, () =>
        {
            _server.Start();
            _server.Stop();
        });

        var error = await Assert.ThrowsAsync<HoldfastException>(() => _lab.BackUpAsync(Request(Data)));

        Assert.Equal("backup.database-interrupted", error.Code);
        Assert.Equal(DatabaseMethod.Stopped, Assert.Single(stopped.Databases).Method);
        Assert.Equal(SnapshotConsistency.Application, stopped.Consistency);
        Assert.Equal("1000 0", await RestoreAndCheckAsync(stopped, Data));
    }

    [RootFact, Slow]
    public async Task A_copy_with_the_pid_file_of_a_running_server_is_not_taken_for_that_server()
    {
        var copy = Copy("copy");

        var quiet = await _lab.BackUpAsync(Request(copy));
        // As a server on another node of a shared volume would, of which this kernel shows nothing.
        _lab.WhenReading(copy, () => File.AppendAllText($"{copy}/pg_xact/0000", "x"));
        var changing = await _lab.BackUpAsync(Request(copy));

        Assert.Equal(DatabaseMethod.Stopped, Assert.Single(quiet.Databases).Method);
        Assert.Equal(SnapshotConsistency.Crash, quiet.Consistency);
        AssertFailed(changing, "its files are changing");
        Assert.Null(await _lab.FindAsync(changing.Tree, $"{copy}/base"));
    }

    [RootFact, Slow]
    public async Task Volume_snapshots_are_used_only_if_data_and_wal_are_of_one_instant()
    {
        MoveWal();
        var (data, wal) = (Copy("held-data"), _lab.PathOf("held-wal"));
        PostgresServer.Run("cp", "-a", WalDisk, wal);
        WriteAndRecycle(_server);
        BackupRequest Held(string walInstant) =>
            Request() with
            {
                Sources =
                [
                    new(Data) { ReadFrom = data, Instant = "1" },
                    new(WalDisk) { ReadFrom = wal, Instant = walInstant },
                ],
            };

        var together = await _lab.BackUpAsync(Held("1"));
        var apart = await _lab.BackUpAsync(Held("2"));
        var preferred = await _lab.BackUpAsync(
            Held("1") with
            {
                Databases = new(TimeProvider.System) { PrefersBackupApi = true },
            }
        );

        Assert.Equal(DatabaseMethod.VolumeSnapshot, Assert.Single(together.Databases).Method);
        Assert.Equal(SnapshotConsistency.Crash, together.Consistency);
        Assert.Equal(SnapshotConsistency.Application, preferred.Consistency);
        Assert.Equal("2000 3000", await RestoreAndCheckAsync(apart, Data));
    }

    [RootFact, Slow]
    public async Task A_backup_whose_wal_was_recycled_or_whose_server_stopped_is_interrupted()
    {
        _lab.WhenReading(Data, () =>
        {
            _server.Stop();
            _server.Start();
        });
        var restarted = await Assert.ThrowsAsync<HoldfastException>(() => _lab.BackUpAsync(Request(Data)));
        _server.Ask("alter system set max_slot_wal_keep_size = 0");
        _server.Ask("select pg_reload_conf()");
        _lab.WhenReading(Data, () => WriteAndRecycle(_server));

        var recycled = await Assert.ThrowsAsync<HoldfastException>(() => _lab.BackUpAsync(Request(Data)));

        Assert.Equal("backup.database-interrupted", restarted.Code);
        Assert.Equal("backup.database-interrupted", recycled.Code);
    }

    [RootFact, Slow]
    public async Task A_standby_is_backed_up_and_comes_back_as_a_standby()
    {
        var (standby, socket) = (_lab.PathOf("standby"), _lab.PathOf("socket"));
        PostgresServer.Run(
            $"{PostgresServer.Programs}/pg_basebackup",
            "-h",
            _server.Socket,
            "-U",
            "postgres",
            "-D",
            standby,
            "-R",
            "-c",
            "fast",
            "--no-sync"
        );
        PostgresServer.Run("install", "-d", "-o", "postgres", socket);
        PostgresServer.Run("chown", "-R", "postgres:", standby);
        var unstarted = await _lab.BackUpAsync(Request(standby));
        using var process = TestProcess.Start(
            "setpriv",
            "--reuid=postgres",
            "--regid=postgres",
            "--init-groups",
            $"{PostgresServer.Programs}/postgres",
            "-D",
            standby,
            "-k",
            socket,
            "-c",
            "listen_addresses=",
            "-c",
            "fsync=off"
        );
        string Ask(string statement) =>
            TestProcess
                .Run($"{PostgresServer.Programs}/psql", "-XAt", "-h", socket, "-U", "postgres", "-c", statement)
                .Output.Trim();
        Wait.Until(() => Ask(Sum) == "1000 0", "the standby");
        _lab.WhenReading(standby, () =>
        {
            WriteAndRecycle(_server);
            var position = _server.Ask("select pg_current_wal_flush_lsn()");
            Wait.Until(() => Ask($"select pg_last_wal_replay_lsn() >= '{position}'") == "t", "replay");
            Ask("checkpoint");
        });

        var result = await _lab.BackUpAsync(Request(standby));
        process.Signal(ProcessSignal.Interrupt);
        await process.WaitForExitAsync();

        Assert.Equal(DatabaseMethod.Stopped, Assert.Single(unstarted.Databases).Method);
        Assert.Equal(DatabaseMethod.BackupApi, Assert.Single(result.Databases).Method);
        var restored = await _lab.RestoreAsync(result.Tree, standby);
        Assert.True(File.Exists($"{restored}/standby.signal"));
        File.Delete($"{restored}/standby.signal");
        Assert.Equal("2000 3000", Check(restored, Sum));
    }

    [RootFact, Slow]
    public async Task A_machine_backup_omits_a_member_that_it_cannot_back_up()
    {
        File.WriteAllText($"{Data}/{MemberFiles.Marker}", "{}");
        var machine = Request(Data) with { Databases = new(TimeProvider.System) { MayOmitMembers = true } };
        var reachable = await _lab.BackUpAsync(machine);
        Reject();

        var unreachable = await _lab.BackUpAsync(machine);

        Assert.NotNull(await _lab.FindAsync(reachable.Tree, $"{Data}/{MemberFiles.Marker}"));
        Assert.Equal(DatabaseMethod.Omitted, Assert.Single(unreachable.Databases).Method);
        Assert.Null(await _lab.FindAsync(unreachable.Tree, $"{Data}/{MemberFiles.Marker}"));
        Assert.False(
            Assert
                .Single(await Coverage.SourceAudit.RunAsync(_lab.Vault, unreachable, [], allowEmpty: false, default))
                .IsMissed
        );
        AssertFailed(await _lab.BackUpAsync(Request(Data)), "its server is running");
    }

    [RootFact, Slow]
    public async Task Other_files_make_the_snapshot_live_only_if_they_are_in_use()
    {
        var other = Directory.CreateDirectory(_lab.PathOf("other")).FullName;
        _lab.WhenReading(other, () => File.AppendAllText($"{other}/hook", "!"));

        var busy = await _lab.BackUpAsync(Request(Data, other));

        Assert.Equal(SnapshotConsistency.Live, busy.Consistency);
        await Wait.AssertAsync(async () =>
            Assert.Equal(SnapshotConsistency.Application, (await _lab.BackUpAsync(Request(Data, other))).Consistency)
        );
    }

    private static void AssertFailed(BackupResult result, string cause) =>
        Assert.Contains(cause, Assert.Single(result.Databases).ToError()?.Message, StringComparison.Ordinal);

    // Without a slot, the checkpoints remove the WAL that was written before them.
    private static void WriteAndRecycle(PostgresServer server)
    {
        server.Ask("insert into accounts select generate_series(1001, 2000), 0");
        for (var round = 0; round < 3; round++)
        {
            server.Ask("update accounts set amount = amount + 1 where id <= 1000");
            server.Archive();
            server.Ask("checkpoint");
        }
    }

    private static string Check(string data, string query)
    {
        using var copy = PostgresServer.On(data);
        PostgresServer.Run(
            $"{PostgresServer.Programs}/pg_amcheck",
            "-h",
            copy.Socket,
            "-U",
            "postgres",
            "--install-missing",
            "--heapallindexed",
            "postgres"
        );
        return copy.Ask(query);
    }

    private async Task<string> RestoreAndCheckAsync(BackupResult result, string data, string query = Sum) =>
        Check(await _lab.RestoreAsync(result.Tree, data), query);

    private string Copy(string name)
    {
        _server.Ask("checkpoint");
        PostgresServer.Run("cp", "-a", Data, _lab.PathOf(name));
        return _lab.PathOf(name);
    }

    private void MoveWal()
    {
        _server.Stop();
        Directory.CreateDirectory(WalDisk);
        PostgresServer.Run("mv", $"{Data}/pg_wal", $"{WalDisk}/wal");
        File.CreateSymbolicLink($"{Data}/pg_wal", $"{WalDisk}/wal");
        _server.Start();
    }

    private void Reject()
    {
        File.WriteAllText($"{Data}/pg_hba.conf", "local all all reject\n");
        _server.Ask("select pg_reload_conf()");
        Wait.Until(
            () =>
                TestProcess
                    .Run($"{PostgresServer.Programs}/psql", "-Xw", "-h", _server.Socket, "-U", "postgres", "-c", "")
                    .ExitCode != 0,
            "the new rules"
        );
    }
}
