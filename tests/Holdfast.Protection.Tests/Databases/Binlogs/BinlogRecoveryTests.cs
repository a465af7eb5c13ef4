using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

[Tier(Tier.Integration), Area(Area.MySql)]
public sealed class BinlogRecoveryTests
{
    private const string Orders = "select group_concat(id order by id) from shop.orders";

    [Fact, Slow]
    public Task MariaDB_is_recovered_to_a_GTID_verified_and_dumped() => RecoverAsync("mariadb");

    [MySqlFact, Slow]
    public Task MySQL_is_recovered_to_a_GTID_verified_and_dumped() => RecoverAsync("mysql");

    [Fact, Slow]
    public async Task A_backup_refuses_the_server_of_another_directory()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        var other = lab.OptionsOf(server) with { DataFolder = lab.Folder };

        Assert.Equal("database.wrong-server", await BinlogLab.CodeOfAsync(lab.BackUpAsync(other)));
        Assert.Equal(
            "database.wrong-engine",
            await BinlogLab.CodeOfAsync(DatabaseEngines.Create("mysql", lab.OptionsOf(server)).IdentifyAsync(default))
        );
        Assert.Equal(server.Socket, ServerSocket.Find(server.Data));

        // As with a container, the path that the server reports for its socket means something else here.
        var moved = lab.OptionsOf(server) with { Socket = server.Socket + "2" };
        File.Move(server.Socket, moved.Socket);
        Assert.Equal("database.wrong-server", await BinlogLab.CodeOfAsync(lab.BackUpAsync(moved)));
    }

    [Fact, Slow]
    public async Task A_second_server_of_the_same_name_displaces_nothing_of_the_first()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var (first, second) = (lab.StartShop(), lab.StartShop());
        var original = (await lab.BackUpAsync(first)).Saved.Snapshot.Id;
        first.Ask(Insert(1));
        await lab.SaveLogAsync(first);
        Assert.Equal("database.wrong-server", await BinlogLab.CodeOfAsync(lab.SaveLogAsync(second)));

        var (backup, log) = (await lab.BackUpAsync(second), await lab.SaveLogAsync(second));
        await lab.BackUpAsync(second);
        var plan = DatabaseForget.ByRules(
            [.. (await lab.ChainAsync()).Select(entry => entry.Snapshot)],
            new(),
            SnapshotGrouping.Default,
            new() { Last = 1 },
            TimeProvider.System.GetUtcNow(),
            TimeSpan.Zero
        );

        Assert.Contains("another server", Assert.Single(backup.ClosedGaps).Message);
        Assert.Equal([backup.Saved.Snapshot.Id, log.Stored!.Saved.Snapshot.Id], plan.Forget.Select(gone => gone.Id));
        Assert.Equal("1", (await lab.RestoreAsync(RecoveryTarget.Latest, from: original)).Start().Ask(Orders));
    }

    [Fact, Slow]
    public async Task A_purged_log_is_a_gap_until_the_next_base_backup()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        await lab.BackUpAsync(server);
        await lab.SaveLogAsync(server);
        server.Ask($"{Insert(1)}; reset master; {Insert(2)}");

        Assert.NotNull((await lab.SaveLogAsync(server)).Stored!.Gap);
        Assert.Equal("database.log-gap", await BinlogLab.CodeOfAsync(lab.SaveLogAsync(server)));
        Assert.Equal("database.log-gap", await BinlogLab.CodeOfAsync(lab.RestoreAsync(RecoveryTarget.Latest)));

        await lab.BackUpAsync(server);
        server.Ask(Insert(3));
        var ofDeadServer = await lab.SaveLogAsync(server.Stop(ProcessSignal.Kill));
        Assert.Equal((null, 1), (ofDeadServer.Stored!.Gap, ofDeadServer.ClosedGaps.Count));
        Assert.NotNull(ofDeadServer.Warning);
        Assert.Equal("1,2,3", (await lab.RestoreAsync(RecoveryTarget.Latest)).Start().Ask(Orders));
    }

    [Fact, Slow]
    public async Task An_unsynced_crash_and_a_time_without_logging_are_reported()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop("--sync-binlog=0");
        Assert.Contains("sync_binlog=1", Assert.Single((await lab.BackUpAsync(server)).Warnings));
        Assert.NotNull((await lab.SaveLogAsync(server.Stop(ProcessSignal.Kill).Start())).Stored!.Gap);

        await lab.BackUpAsync(server);
        Assert.Null((await lab.SaveLogAsync(server)).Stored!.Gap);
        server.Stop().Start("--skip-log-bin");
        Assert.Equal("database.binary-log-off", await BinlogLab.CodeOfAsync(lab.SaveLogAsync(server)));
        Assert.NotNull((await lab.SaveLogAsync(server.Stop().Start())).Stored!.Gap);
    }

    [Fact, Slow]
    public async Task A_replacement_does_not_continue_log_files_that_outlived_its_source()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var outside = $"--log-bin={lab.Folder}/binlog";
        var source = lab.StartShop(outside);
        await lab.BackUpAsync(source);
        source.Ask(Insert(1));
        await lab.SaveLogAsync(source.Stop());
        var replacement = (await lab.RestoreAsync(RecoveryTarget.Immediate, replace: true)).Start(outside);

        Assert.NotNull((await lab.SaveLogAsync(replacement)).Stored!.Gap);

        await lab.BackUpAsync(replacement);
        replacement.Ask(Insert(2));
        Assert.Null((await lab.SaveLogAsync(replacement)).Stored!.Gap);
        Assert.Equal("2", (await lab.RestoreAsync(RecoveryTarget.Latest)).Start().Ask(Orders));
    }

    [Fact, Slow]
    public async Task A_replay_stays_in_its_directory_and_leaves_nothing_if_it_fails()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        await lab.BackUpAsync(server);
        server.Ask($"create table shop.far (id int) data directory '{lab.Folder}/far'");
        await lab.SaveLogAsync(server);
        Assert.True(File.Exists((await lab.RestoreAsync(RecoveryTarget.Latest)).Data + "/shop/far.ibd"));

        server.Ask("set sql_log_bin = 0; create table shop.t (id int); set sql_log_bin = 1; insert shop.t values (1)");
        await lab.SaveLogAsync(server);
        Assert.Equal("database.replay-failed", await BinlogLab.CodeOfAsync(lab.RestoreAsync(RecoveryTarget.Latest)));
        Assert.Empty(Directory.GetFileSystemEntries($"{lab.Folder}/2"));
    }

    [Fact, Slow]
    public async Task Merged_snapshots_restore_like_their_parts()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        await lab.BackUpAsync(server);
        List<string> parts = [];
        foreach (var sql in (string[])[Insert(1), $"flush logs; {Insert(2)}", Insert(3), Insert(4)])
        {
            server.Ask(sql);
            parts.Add((await lab.SaveLogAsync(server)).Stored!.Saved.Snapshot.Id);
        }

        var merged = await new LogMerge(lab.Vault, Assert.Fail, new Tomorrow()).RunAsync(default);
        server.Ask(Insert(5));
        Assert.Null((await lab.SaveLogAsync(server)).Stored!.Gap);

        Assert.InRange(merged.Removed, 3, 4);
        Assert.Equal("1,2,3,4,5", (await lab.RestoreAsync(RecoveryTarget.Latest)).Start().Ask(Orders));
        var until = await new MergedLogs(lab.Vault, Assert.Fail).UntilAsync(await lab.ChainAsync(), parts[2], default);
        Assert.Equal("1,2,3", (await lab.RestoreAsync(RecoveryTarget.Latest, chain: until)).Start().Ask(Orders));
    }

    private static string Insert(int id) => $"insert into shop.orders values ({id}, 'order {id}')";

    private static async Task RecoverAsync(string engine)
    {
        await using var lab = await BinlogLab.CreateAsync(engine);
        var server = lab.StartShop(engine == "mysql" ? ["--gtid-mode=on", "--enforce-gtid-consistency=on"] : []);
        var privileges = server.IsMySql ? "select, backup_admin, replication client" : "lock tables, binlog monitor";
        server.Ask(
            $"create user b@localhost identified by 'pw'; grant reload, process, {privileges} on *.* to b@localhost"
        );
        if (server.IsMySql)
        {
            server.Ask("create table shop.old (id int) engine = MyISAM");
            Assert.Equal("database.not-innodb", await BinlogLab.CodeOfAsync(lab.BackUpAsync(server)));
            server.Ask("drop table shop.old; install plugin clone soname 'mysql_clone.so'");
        }

        // Replication is configured, but never started.
        server.Ask(
            server.IsMySql
                ? "change replication source to source_host = '127.0.0.1'"
                : "change master to master_host = '127.0.0.1'"
        );
        await File.WriteAllTextAsync($"{lab.Folder}/login.cnf", "[client]\nuser=b\npassword=pw\n");
        await lab.BackUpAsync(lab.OptionsOf(server) with { OptionFile = $"{lab.Folder}/login.cnf" });
        server.Ask("set global event_scheduler = off; create role r; grant r to b@localhost; flush privileges");
        server.Ask($"create event shop.wipe on schedule every 1 second do delete from shop.orders; {Insert(1)}");
        var target = new RecoveryTarget.GlobalTransaction(server.LastGtid());
        server.Ask($"{Insert(2)}; drop table shop.orders");
        await lab.SaveLogAsync(server);
        Assert.Null((await lab.SaveLogAsync(server)).Stored);

        var (chain, dump) = (await lab.ChainAsync(), $"{lab.Folder}/orders.sql");
        var proof = await lab.Rehearsal.ProveAsync(chain, RecoveryTarget.Latest, lab.Folder, default);
        await lab.Rehearsal.DumpAsync(
            chain,
            target,
            null,
            new("shop", dump) { Tables = ["orders"] },
            lab.Folder,
            default
        );
        var copy = (await lab.RestoreAsync(target)).Start("--skip-slave-start", "--event-scheduler=off");

        Assert.True(proof.IsProven, proof.Failure + string.Join("; ", proof.Checks));
        Assert.Contains(server.LastGtid(), proof.ReachedPoint);
        Assert.Contains("(1,'order 1');", await File.ReadAllTextAsync(dump));
        Assert.Equal(("1", ""), (copy.Ask(Orders), copy.Ask("show replica status")));
        Assert.Equal(Assert.IsType<string>(ServerIdentity.Of(server.Data)), ServerIdentity.Of(copy.Data));
        const string Accounts = "select user, host, plugin, hex(authentication_string) from mysql.user order by 1, 2";
        Assert.Equal(server.Ask(Accounts), copy.Ask(Accounts));
        Assert.Contains("event-scheduler=OFF", await File.ReadAllLinesAsync($"{copy.Data}/holdfast.cnf"));
        Assert.Equal("database.is-copy", await BinlogLab.CodeOfAsync(lab.SaveLogAsync(copy)));
        Assert.Equal("database.is-copy", await BinlogLab.CodeOfAsync(lab.BackUpAsync(copy)));
    }

    private sealed class Tomorrow : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }
}
