using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

[Tier(Tier.Integration), Area(Area.MySql)]
public sealed class ReplayTests
{
    private const string Orders = "select group_concat(id order by id) from shop.orders";

    [Fact, Slow]
    public Task MariaDB_goes_past_a_bad_event() => SkipAsync("mariadb");

    [MySqlFact, Slow]
    public Task MySQL_goes_past_a_bad_event_without_a_GTID() => SkipAsync("mysql");

    [Fact, Slow]
    public async Task A_backup_names_what_makes_a_replay_inexact()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        Assert.Empty((await lab.BackUpAsync(server)).Warnings);
        server.Ask("create table shop.visits (id int) engine = MEMORY; create temporary table shop.work (id int)");

        Assert.Collection(
            (await lab.BackUpAsync(server)).ReplayRisks,
            risk => Assert.Contains("shop.visits", risk),
            risk => Assert.Contains("temporary table", risk)
        );
        Assert.Null((await lab.SaveLogAsync(server)).Warning);

        server.Stop().Zone = "Asia/Tokyo";
        var warning = (await lab.SaveLogAsync(server.Start("--default-week-format=3"))).Warning;
        Assert.Contains("default_week_format and the time zone changed", warning);

        server.Ask(Insert(1));
        await lab.SaveLogAsync(server);
        await lab.RestoreAsync(RecoveryTarget.Latest);
        Assert.Contains(lab.Warnings, line => line.Contains("default_week_format and the time zone changed"));
    }

    [Fact, Slow]
    public async Task A_restored_replica_has_the_positions_of_its_source()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        server.Ask("set global gtid_slave_pos = '5-7-10,6-8-3'; change master to master_host = '127.0.0.1'");
        await lab.BackUpAsync(server);
        server.Ask($"{Insert(1)}; set server_id = 7, gtid_domain_id = 5, gtid_seq_no = 11; {Insert(2)}");
        await lab.SaveLogAsync(server);
        Directory.CreateDirectory($"{lab.Folder}/1/lost+found");

        var copy = (await lab.RestoreAsync(RecoveryTarget.Latest, replace: true)).Start();

        Assert.Equal(("1,2", "5-7-11,6-8-3"), (copy.Ask(Orders), copy.Ask("select @@gtid_slave_pos")));
        Assert.Equal("", copy.Ask("show slave status"));
        Assert.Contains("CHANGE MASTER", Assert.Single(lab.Warnings));
    }

    [MySqlFact, Slow]
    public async Task A_MySQL_replacement_keeps_only_the_channels_that_find_their_position()
    {
        await using var lab = await BinlogLab.CreateAsync("mysql");
        string[] options = ["--gtid-mode=on", "--enforce-gtid-consistency=on", "--skip-replica-start"];
        var server = lab.StartShop(options);
        server.Ask(
            "change replication source to source_host = '127.0.0.1', source_auto_position = 1 for channel 'ids'; "
                + "change replication source to source_host = '127.0.0.1' for channel 'files'"
        );
        await lab.BackUpAsync(server);
        server.Ask(Insert(1));
        await lab.SaveLogAsync(server);

        var copy = (await lab.RestoreAsync(RecoveryTarget.Latest, replace: true)).Start(options);

        Assert.Contains("'files' was removed", Assert.Single(lab.Warnings));
        Assert.Equal(
            "ids",
            copy.Ask("select channel_name from performance_schema.replication_connection_configuration")
        );
        Assert.Equal(server.Ask("select @@gtid_executed"), copy.Ask("select @@gtid_executed"));
    }

    [MySqlFact, Slow]
    public async Task A_replay_does_not_write_to_a_federated_server()
    {
        await using var lab = await BinlogLab.CreateAsync("mysql");
        lab.AcceptsStatements = true;
        var (server, other) = (lab.StartShop("--federated", "--binlog-format=statement"), lab.StartShop());
        server.Ask(
            $"create server other foreign data wrapper mysql "
                + $"options (user 'root', database 'shop', socket '{other.Socket}'); "
                + "create table shop.far (id int, note text) engine = FEDERATED connection = 'other/orders'"
        );
        Assert.Contains((await lab.BackUpAsync(server)).ReplayRisks, risk => risk.Contains("shop.far"));
        server.Ask($"insert into shop.far values (7, ''); {Insert(1)}");
        await lab.SaveLogAsync(server);

        Assert.Equal("database.replay-failed", await BinlogLab.CodeOfAsync(lab.RestoreAsync(RecoveryTarget.Latest)));
        lab.HasNamespaces = false;
        Assert.Equal("database.not-isolated", await BinlogLab.CodeOfAsync(lab.RestoreAsync(RecoveryTarget.Latest)));
        lab.HasNamespaces = true;
        var copy = await lab.RestoreAsync(RecoveryTarget.Latest with { Replay = new([], ["shop.far"], []) });
        Assert.Equal(("1", "7"), (copy.Start().Ask(Orders), other.Ask(Orders)));
    }

    [MySqlFact, Slow]
    public async Task MySQL_does_not_take_a_reused_XA_identifier_for_damage()
    {
        await using var lab = await BinlogLab.CreateAsync("mysql");
        var server = lab.StartShop();
        await lab.BackUpAsync(server);
        foreach (var id in (int[])[1, 2])
            server.Ask($"xa start 'x'; {Insert(id)}; xa end 'x'; xa prepare 'x'; xa commit 'x'");
        await lab.SaveLogAsync(server);

        Assert.Equal("1,2", (await lab.RestoreAsync(RecoveryTarget.Latest)).Start().Ask(Orders));
    }

    [MySqlFact, Slow]
    public async Task A_replay_has_the_plugins_of_the_source()
    {
        const string Plugin = "--plugin-load-add=mypluglib.so";
        await using var lab = await BinlogLab.CreateAsync("mysql");
        var server = lab.StartShop(Plugin);
        await lab.BackUpAsync(server);
        server.Ask("alter table shop.orders add fulltext (note) with parser simple_parser");
        await lab.SaveLogAsync(server);

        var copy = (await lab.RestoreAsync(RecoveryTarget.Latest)).Start(Plugin);

        Assert.Contains("simple_parser", copy.Ask("show create table shop.orders"));
    }

    [Fact, Slow]
    public async Task A_replacement_is_warned_of_the_sources_other_directories()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop().Stop();
        File.Move($"{server.Data}/ib_logfile0", $"{lab.Folder}/ib_logfile0");
        await lab.BackUpAsync(server.Start($"--innodb-log-group-home-dir={lab.Folder}"));

        await lab.RestoreAsync(RecoveryTarget.Immediate, replace: true);

        Assert.Contains($"innodb_log_group_home_dir={lab.Folder}", Assert.Single(lab.Warnings));
    }

    [Fact, Slow]
    public async Task A_skipped_table_takes_no_other_table_with_it()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        server.Ask("create table shop.cache (id int)");
        await lab.BackUpAsync(server);
        server.Ask("use shop; rename table cache to old, orders to new");
        await lab.SaveLogAsync(server);

        var restore = lab.RestoreAsync(RecoveryTarget.Latest with { Replay = new([], ["shop.cache"], []) });

        Assert.Contains("shop.orders", (await Assert.ThrowsAsync<HoldfastException>(() => restore)).Message);
    }

    [Fact, Slow]
    public async Task The_dump_of_a_versioned_table_has_its_history()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        server.Ask($"alter table shop.orders add system versioning; {Insert(1)}; update shop.orders set id = 2");
        await lab.BackUpAsync(server);
        DatabaseDumpRequest request = new("shop", $"{lab.Folder}/dump.sql") { AsText = true };

        await lab.Rehearsal.DumpAsync(
            await lab.ChainAsync(),
            RecoveryTarget.Immediate,
            null,
            request,
            lab.Folder,
            default
        );

        server.Try($"use shop; {await File.ReadAllTextAsync($"{lab.Folder}/dump.sql")}");
        Assert.Equal("1,2", server.Ask($"{Orders} for system_time all"));
    }

    [Fact, Slow]
    public async Task A_dump_that_lacks_the_history_names_the_tables()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        server.Ask(
            """
            alter table shop.orders add system versioning;
            create table shop.audit (id int, began bigint unsigned generated always as row start,
                ended bigint unsigned generated always as row end, period for system_time (began, ended))
                with system versioning
            """
        );
        await lab.BackUpAsync(server);
        DatabaseDumpRequest request = new("shop", $"{lab.Folder}/dump.sql");
        var chain = await lab.ChainAsync();

        var dumped = await lab.Rehearsal.DumpAsync(chain, RecoveryTarget.Immediate, null, request, lab.Folder, default);

        Assert.Contains(dumped.Warnings, warning => warning.Contains("orders") && warning.Contains("ID (audit)"));
    }

    [MySqlFact, Slow]
    public async Task A_read_only_MySQL_is_told_to_load_the_clone_plugin()
    {
        await using var lab = await BinlogLab.CreateAsync("mysql");
        var server = lab.StartShop();
        server.Ask("set global super_read_only = on");

        var error = await Assert.ThrowsAsync<HoldfastException>(() => lab.BackUpAsync(server));

        Assert.Contains("plugin_load_add=mysql_clone.so", error.Hint);
    }

    [Fact, Slow]
    public Task MariaDB_replays_a_statement_of_a_gigabyte() => ReplayLargeStatementAsync("mariadb");

    [MySqlFact, Slow]
    public Task MySQL_replays_a_statement_of_a_gigabyte() => ReplayLargeStatementAsync("mysql");

    private static async Task ReplayLargeStatementAsync(string engine)
    {
        await using var lab = await BinlogLab.CreateAsync(engine);
        var server = lab.StartShop("--binlog-format=row", "--innodb-doublewrite=0");
        server.Ask($"insert into shop.orders values {string.Join(',', Enumerable.Repeat("(1, '')", 33))}");
        await lab.BackUpAsync(server);
        server.Ask(
            "create table shop.files (content longblob); "
                + "insert into shop.files select repeat('x', 1000000) from shop.orders a, shop.orders b"
        );
        await lab.SaveLogAsync(server);
        Directory.Delete(server.Stop(ProcessSignal.Kill).Data, recursive: true);

        var copy = (await lab.RestoreAsync(RecoveryTarget.Latest)).Start();

        Assert.Equal("1089000000", copy.Ask("select sum(length(content)) from shop.files"));
    }

    private static string Insert(int id) => $"insert into shop.orders values ({id}, '')";

    private static async Task SkipAsync(string engine)
    {
        await using var lab = await BinlogLab.CreateAsync(engine);
        var server = lab.StartShop();
        await lab.BackUpAsync(server);
        server.Ask("set sql_log_bin = 0; create table shop.t (id int)");
        server.Ask($"{Insert(1)}; flush binary logs; {Insert(2)}");
        var (good, position) = (
            server.LastGtid(),
            server.Ask($"show {(server.IsMySql ? "binary log" : "master")} status")
        );
        server.Ask("insert into shop.t values (1)");
        var bad = server.IsMySql ? string.Join(':', position.Split('\t')) : server.LastGtid();
        server.Ask(Insert(3));
        await lab.SaveLogAsync(server);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => lab.RestoreAsync(RecoveryTarget.Latest));
        Assert.Contains($"{bad} (committed at 2", error.Message);
        Assert.Contains($"--skip-gtid {bad} or --skip-table shop.t", error.Hint);
        Assert.Contains(server.IsMySql ? "shop.orders" : $"--target-gtid {good}", error.Hint);
        Assert.Equal("database.skip-invalid", await BinlogLab.CodeOfAsync(RestoreAsync(new(["9-9-9"], [], []))));

        foreach (var options in (ReplayOptions[])[new([bad], [], []), new([], ["shop.t"], [])])
        {
            using var copy = await RestoreAsync(options);
            Assert.Equal("1,2,3", copy.Start().Ask(Orders));
            Assert.All(lab.Warnings, warning => Assert.Contains(bad, warning));
            // MariaDB logs the insert as a statement, which is a second warning.
            Assert.Equal(server.IsMySql || options.SkipTables.Count == 0 ? 1 : 2, lab.Warnings.Count);
        }

        Task<BinlogServer> RestoreAsync(ReplayOptions options) =>
            lab.RestoreAsync(RecoveryTarget.Latest with { Replay = options });
    }
}
