using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Binlogs;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

[Tier(Tier.Integration), Area(Area.MySql)]
public sealed class StatementFormatTests
{
    private const string Orders = "select group_concat(id order by id) from shop.orders";

    [Theory]
    [InlineData("insert into t values (now())", true)]
    [InlineData("/* job */ UPDATE t set n = 1", true)]
    [InlineData("set statement max_sort_length = 8 for delete from t where n = 1", true)]
    [InlineData("SELECT `shop`.`f`()", true)]
    [InlineData("create table t (n int) select 1 n", true)]
    [InlineData("create or replace table t as (select 1)", true)]
    [InlineData("create table t (n int comment 'select')", false)]
    [InlineData("create view v as select 1", false)]
    [InlineData("create procedure p() insert into t values (1)", false)]
    [InlineData("alter table t add n int", false)]
    [InlineData("truncate t", false)]
    [InlineData("DELETE FROM `shop`.`memory`", false)]
    public void Only_statements_that_compute_rows_count(string text, bool counts) =>
        Assert.Equal(counts, LoggedStatement.ComputesRows(text));

    [Fact, Slow]
    public async Task Statements_are_saved_but_replayed_only_with_consent()
    {
        await using var lab = await BinlogLab.CreateAsync("mariadb");
        var server = lab.StartShop();
        await lab.BackUpAsync(server);
        server.Ask("alter table shop.orders add paid date; insert into shop.orders (id) values (1)");
        var exact = new RecoveryTarget.GlobalTransaction(server.LastGtid());
        Assert.Null((await lab.SaveLogAsync(server)).StatementProblem);

        server.Ask("set global binlog_format = MIXED");
        server.Ask("insert into shop.orders (id) values (2)");
        Assert.Contains("binlog_format=MIXED", (await lab.SaveLogAsync(server)).StatementProblem);

        Assert.Equal("1", (await lab.RestoreAsync(exact)).Start().Ask(Orders));
        Assert.Equal(
            "database.statements-logged",
            await BinlogLab.CodeOfAsync(lab.RestoreAsync(RecoveryTarget.Latest))
        );
        var accepted = RecoveryTarget.Latest with { Replay = ReplayOptions.None with { AcceptsStatements = true } };
        Assert.Equal("1,2", (await lab.RestoreAsync(accepted)).Start().Ask(Orders));

        lab.AcceptsStatements = true;
        server.Ask("insert into shop.orders (id) values (3)");
        Assert.Null((await lab.SaveLogAsync(server)).StatementProblem);
        lab.AcceptsStatements = false;
        Assert.Equal("1,2,3", (await lab.RestoreAsync(RecoveryTarget.Latest)).Start().Ask(Orders));
    }

    [MySqlFact, Slow]
    public async Task A_replay_has_the_built_in_plugins_of_its_source()
    {
        await using var lab = await BinlogLab.CreateAsync("mysql");
        var server = lab.StartShop("--federated");
        await lab.BackUpAsync(server);
        server.Ask("create table shop.far (id int) engine = FEDERATED connection = 'mysql://root@127.0.0.1:1/shop/t'");
        await lab.SaveLogAsync(server);

        var copy = (await lab.RestoreAsync(RecoveryTarget.Latest)).Start("--federated");

        Assert.Contains("ENGINE=FEDERATED", copy.Ask("show create table shop.far"));
    }
}
