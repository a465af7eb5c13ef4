using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Protection.Databases.MariaDb;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

[Tier(Tier.Quick), Area(Area.MySql)]
public sealed class ReplayRulesTests
{
    private static readonly DatabaseFacts Released = new()
    {
        Engine = "mariadb",
        Id = "shop",
        Name = "shop",
        Type = DatabaseBackupType.Full,
    };

    [Theory]
    [InlineData("insert ignore into `a``b` values (1)", "shop.a`b")]
    [InlineData("/* job */ UPDATE other . t set n = 1", "other.t")]
    [InlineData("set statement max_sort_length = 8 for delete quick from größe", "shop.größe")]
    [InlineData("DROP /*!40005 TEMPORARY */ TABLE IF EXISTS `s`.`t`", "s.t")]
    [InlineData("load data infile 'table x' into table t", "shop.t")]
    [InlineData("grant all on shop.t to u", null)]
    [InlineData("COMMIT", null)]
    public void A_statement_names_its_table(string text, string? table) =>
        Assert.Equal(table, LoggedStatement.TableOf("shop", text));

    [Theory]
    [InlineData("CREATE DEFINER=`a`@`b` event e on schedule every 1 day comment 'disable' do select 1", "e=Enabled")]
    [InlineData("/*!50106 CREATE*/ /*!50106 EVENT e ON SCHEDULE AT now() DISABLE DO select 1 */", "e=Disabled")]
    [InlineData("create or replace event e on schedule at now() disable on slave do do 1", "e=DisabledOnReplica")]
    [InlineData("create event e on schedule at now() do alter event f disable|alter event e rename to f", "f=Enabled")]
    [InlineData("create event e disable do do 1|create event if not exists e do do 1", "e=Disabled")]
    [InlineData("create event e do do 1|alter definer = current_user() event shop.E disable", "E=Disabled")]
    [InlineData("create event e do do 1|create event f do do 1|drop event if exists e", "f=Enabled")]
    [InlineData("create event e do do 1|drop schema if exists `shop`", "")]
    [InlineData("create table event (id int)", "")]
    public void Statements_decide_the_status_of_events(string statements, string expected)
    {
        Dictionary<string, EventStatus> events = new(StringComparer.OrdinalIgnoreCase);
        foreach (var text in statements.Split('|'))
            LoggedStatement.EventChangeOf("shop", text)?.ApplyTo(events);

        Assert.Equal(expected, string.Join(' ', events.Select(one => $"{one.Key["shop.".Length..]}={one.Value}")));
    }

    // Each letter is a transaction: wanted, after the target, with a time that does not tell, or skipped.
    [Theory]
    [InlineData("ww?wn", "0-4", 0)]
    [InlineData("w??nw", "0-1", 1)]
    [InlineData("swwsw?", "1-3 4-5", 3)]
    public void A_selection_ends_at_the_last_transaction_that_is_known_to_be_wanted(
        string log,
        string runs,
        int warnings
    )
    {
        string[] skipped = [.. log.Index().Where(one => one.Item == 's').Select(one => $"binlog.1:{one.Index}")];
        var selection = new ReplaySelection(new(skipped, [], []));
        foreach (var (at, kind) in log.Index())
            selection.Add(new("binlog.1", new(at, at + 1, null, default, true)), kind == '?' ? null : kind != 'n');

        Assert.Equal(runs, string.Join(' ', selection.Runs.Select(run => $"{run.From.Offset}-{run.Last.End.Offset}")));
        Assert.Equal(warnings, selection.DescribeOmissions().Count());
    }

    [Theory]
    [InlineData("America/New_York")]
    [InlineData("Australia/Lord_Howe")]
    [InlineData("UTC")]
    public void A_zone_is_identified_by_its_offsets(string name)
    {
        var (zone, now) = (
            TimeZoneInfo.FindSystemTimeZoneById(name),
            DateTimeOffset.FromUnixTimeSeconds(1_790_000_000)
        );
        var times = Enumerable.Range(300, 3000).Select(week => DateTimeOffset.UnixEpoch.AddDays(7 * week));
        var offsets = times
            .Select(time => (time.ToUnixTimeSeconds(), (long)zone.GetUtcOffset(time).TotalSeconds))
            .ToList();

        Assert.Equal(name, ServerTimeZone.Identify(offsets, now));
        Assert.Null(ServerTimeZone.Identify(offsets.ConvertAll(probe => (probe.Item1, probe.Item2 + 60)), now));
    }

    [Theory]
    [InlineData("replicate_ignore_db=shop", "database.option-invalid")]
    [InlineData("loose-slave-skip-errors=all", "database.option-invalid")]
    [InlineData("a=1\nreplicate-do-db=b", "database.option-invalid")]
    [InlineData("timezone=Europe/Nowhere", "database.time-zone-missing")]
    public void A_server_option_cannot_change_the_result_unnoticed(string option, string code) =>
        Assert.Equal(
            code,
            Assert.Throws<HoldfastException>(() => SourceSettings.Validate(Released, new([], [], [option]), true)).Code
        );

    [Fact]
    public void A_released_backup_says_what_its_replay_assumes()
    {
        Assert.Contains("time zone of this machine", SourceSettings.DescribeAssumption(Released, ReplayOptions.None));
        Assert.Contains(
            "Asia/Tokyo",
            SourceSettings.DescribeAssumption(Released, new([], [], ["timezone=Asia/Tokyo"]))
        );
    }

    [Fact]
    public void A_recorded_value_adds_neither_an_option_nor_a_path()
    {
        var facts = Released with
        {
            Details = [new("setting-old_mode", "A\nuser=root"), new("plugin", "../x.so"), new("plugin", "ha_x.so")],
        };

        var options = SourceSettings.OptionsOf(new MariaDbEngine(new() { Name = "shop" }), facts, ReplayOptions.None);

        Assert.Equal(["plugin_load_add=ha_x.so"], options);
    }
}
