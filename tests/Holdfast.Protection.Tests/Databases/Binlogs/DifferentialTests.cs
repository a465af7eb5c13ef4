using System.Globalization;
using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

/// <summary>Compares restores of a random workload with its source. HOLDFAST_SEED selects another workload.</summary>
[Tier(Tier.Integration), Area(Area.MySql)]
public sealed class DifferentialTests
{
    private const int Points = 20;
    private const int StatementsPerPoint = 6;

    private static readonly string[] Formats = ["STATEMENT", "MIXED", "ROW"];

    // A table's name has the number {0}, and {1} is any other number. Many of these fail, wholly or in part.
    private static readonly string[] Statements =
    [
        "create table t{0} (id int primary key, n decimal(20, 9), due timestamp null, paid datetime) engine = {2}",
        "create table t{0} (id int primary key, n decimal(20, 9), due timestamp null, paid datetime)",
        "insert into t{0} (id, n, due, paid) values ({1}, {1} / 7, '2030-07-15 09:00', now())",
        "insert into t{0} (id, n, due, paid) values ({1}, week('2021-01-03'), now(), from_unixtime({1} * 86400))",
        "insert into t{0} (id) values ({1}), ({1})",
        "update t{0} set n = unix_timestamp(paid), due = due + interval {1} day",
        "alter table t{0} modify paid timestamp null",
        "alter table t{0} modify paid datetime, engine = {2}",
        "drop table t{0}, misspelled",
        "create view v{0} as select {1} n; drop view v{0}, misspelled",
        "create trigger g{0} before insert on t{0} for each row set new.due = now() - interval {1} hour",
        "create function f{0}() returns int deterministic return /* the rate */ {1}",
        "create procedure p{0}() insert into orders values (f{0}(), now()); call p{0}()",
        "create temporary table work select {1} id; insert into orders select id, 'temporary' from work",
        "create user u{0} identified by 'a{1}'; grant select on shop.* to u{0}, root@localhost",
        "drop user u{0}, misspelled",
        "create event e{0} on schedule every 1 day starts '2036-07-01' {3} do delete from orders",
        "alter event e{0} {3} comment '{1}'",
        "flush binary logs",
    ];

    [Fact, Slow]
    public Task MariaDB_is_restored_as_it_was() =>
        RunAsync("mariadb", ["--log-bin-compress", "--log-bin-compress-min-len=80"]);

    [MySqlFact, Slow]
    public Task MySQL_is_restored_as_it_was() => RunAsync("mysql", ["--gtid-mode=on", "--enforce-gtid-consistency=on"]);

    private static string StateOf(BinlogServer server) =>
        server.Dump()
        + server.Ask(
            "select user, host, plugin, hex(authentication_string) from mysql.user order by 1, 2; "
                + "select user, db, select_priv from mysql.db order by 1, 2; "
                + $"select {(server.IsMySql ? "@@gtid_executed" : "@@gtid_slave_pos")}"
        );

    private static async Task RunAsync(string engine, string[] dialect)
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("HOLDFAST_SEED") ?? "1", CultureInfo.InvariantCulture);
        var random = new Random(seed);
        await using var lab = await BinlogLab.CreateAsync(engine);
        lab.AcceptsStatements = true;
        string[] options =
        [
            .. dialect,
            "--event-scheduler=off",
            "--default-week-format=3",
            "--div-precision-increment=8",
        ];
        var server = lab.StartShop(options).Stop();
        server.Zone = "America/New_York";
        await lab.BackUpAsync(server.Start(options));

        string[] engines = server.IsMySql ? ["InnoDB", "MyISAM"] : ["InnoDB", "MyISAM", "Aria"];
        List<(string Gtid, string State)> history = [];
        for (var point = 0; point < Points; point++)
        {
            var statements = Enumerable.Range(0, StatementsPerPoint + (point == 0 ? 20 : 0)).Select(_ => Next());
            server.Try($"use shop; set binlog_format = {Formats[point % 3]};\n{string.Join(";\n", statements)};\n");
            server.Ask($"insert into shop.orders values ({point}, 'point')");
            history.Add((server.LastGtid(), StateOf(server)));
        }

        await lab.SaveLogAsync(server);
        server.Dispose();
        Assert.Contains("INSERT INTO `t", string.Concat(history.Select(point => point.State)));
        foreach (var (gtid, state) in history)
        {
            using var copy = await lab.RestoreAsync(new RecoveryTarget.GlobalTransaction(gtid));
            copy.Zone = server.Zone;
            Assert.Equal(state, StateOf(copy.Start(options)));
            Directory.Delete(copy.Stop(ProcessSignal.Kill).Data, recursive: true);
        }

        string Next() =>
            string.Format(
                CultureInfo.InvariantCulture,
                Statements[random.Next(Statements.Length)],
                random.Next(3),
                random.Next(400),
                engines[random.Next(engines.Length)],
                random.Next(2) == 0 ? "enable" : "disable"
            );
    }
}
