using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

/// <summary>The facts are literal, because they are a stored format.</summary>
[Tier(Tier.Quick), Area(Area.MySql)]
public sealed class BinlogChainTests
{
    private readonly BinlogRules _rules = new();
    private readonly List<DatabaseSnapshot> _entries = [];

    private BinlogChain Chain => new(_entries);

    [Theory]
    [InlineData("b.1/x/500/900//", false)]
    [InlineData("b.1/x/400/900//", false)]
    [InlineData("b.2/y/0/900//b.1/x/500", false)]
    [InlineData("b.1/x/600/900//", true)]
    [InlineData("b.1/z/0/900//", true)]
    [InlineData("b.2/y/0/900//", true)]
    [InlineData("b.2/y/0/900//b.1/x/700", true)]
    [InlineData("b.2/y/0/900/i/b.1/x/500", true)]
    public void A_range_continues_only_the_file_and_offset_that_it_names(string range, bool isGap)
    {
        AddBase("b.1/x/300");
        AddLog("b.1/x/0/500//");
        AddLog(range);

        Assert.Equal(isGap, Chain.FindOpenGap() is not null);
    }

    [Theory]
    [InlineData(0.5, "database.target-too-early")]
    [InlineData(1.5, null)]
    [InlineData(2.5, "database.log-gap")]
    [InlineData(3.5, "database.log-gap")]
    [InlineData(4.5, null)]
    [InlineData(5.5, "database.target-too-late")]
    public void A_time_needs_unbroken_log_from_a_base_backup(double minute, string? code)
    {
        AddBase("b.1/x/300");
        AddLog("b.1/x/0/500//");
        AddLog("b.1/x/500/600/c/", "b.3/y/0/400//");
        AddBase("b.4/z/300");
        AddLog("b.4/z/0/500//b.3/y/400");

        var error = Record.Exception(() => BinlogRestorePlan.ToTime(Chain, Chain.Bases, TimeOf(minute)));

        Assert.Equal(code, ((HoldfastException?)error)?.Code);
        Assert.Single(_rules.FindClosedGaps(_entries));
        Assert.All(_rules.Split(_entries, _ => ""), run => Assert.Single(run));
    }

    [Theory]
    [InlineData(1.5, 2.5, false)]
    [InlineData(2.2, 2.5, true)]
    [InlineData(0.2, 0.5, true)]
    public void A_new_log_is_no_gap_if_a_recovery_to_a_stored_point_began_it(double point, double at, bool isGap)
    {
        AddBase("b.1/x/300");
        AddLog("b.1/x/0/500//");
        AddBase("b.1/y/300");
        AddLog("b.1/y/0/400//");
        var facts = new SnapshotFacts { Forks = [new("host:shop", TimeOf(point), TimeOf(at))] };
        _entries[2] = _entries[2] with { Snapshot = _entries[2].Snapshot with { Facts = facts } };

        Assert.Equal(isGap, _rules.FindClosedGaps(_entries).Count > 0);
    }

    [Fact]
    public void Retention_keeps_the_log_that_was_saved_while_a_base_backup_ran()
    {
        AddLog("b.1/x/0/500//");
        AddLog("b.1/x/500/600/c/", "b.2/y/0/400//b.1/x/600");
        AddLog("b.3/z/0/400//b.2/y/400");
        AddBase("b.2/y/300");
        AddLog("b.9/w/0/400//");

        Assert.Equal(
            [false, true, true, true],
            Chain.Logs.Select(_rules.PlanRetention(_entries)).Select(why => why is not null)
        );
    }

    [Fact]
    public void A_later_format_is_refused_and_retained()
    {
        Add(DatabaseBackupType.Log, [new("binlog-format", "2")]);
        AddBase("b.2/y/300");

        Assert.NotNull(_rules.PlanRetention(_entries)(_entries[0]));
        Assert.Equal(
            "database.log-format",
            Assert.Throws<HoldfastException>(() => BinlogFacts.RequireKnown(_entries)).Code
        );
    }

    [Fact]
    public void A_GTID_that_was_used_twice_needs_a_base()
    {
        AddBase("b.1/x/300");
        AddLog("b.1/x/0/500//");
        AddBase("b.1/y/300");
        AddLog("b.1/y/0/500//");
        BinlogPosition[] ends = [new("b.1", "x", 400), new("b.1", "y", 400)];

        Assert.Equal(
            "database.gtid-ambiguous",
            Assert.Throws<HoldfastException>(() => BinlogRestorePlan.ToGtid(Chain, Chain.Bases, default, ends)).Code
        );
        Assert.Equal(ends[0], BinlogRestorePlan.ToGtid(Chain, [_entries[0]], default, ends).Stop);
    }

    private static DateTimeOffset TimeOf(double minute) => DateTimeOffset.UnixEpoch.AddMinutes(minute);

    private void AddBase(string position) =>
        Add(
            DatabaseBackupType.Full,
            [new("binlog-format", "1"), new("binlog-start", position), new("binlog-stop", position)]
        );

    private void AddLog(params string[] ranges) =>
        Add(
            DatabaseBackupType.Log,
            [new("binlog-format", "1"), .. ranges.Select(range => KeyValuePair.Create("binlog-range", range))]
        );

    private void Add(DatabaseBackupType type, KeyValuePair<string, string>[] details)
    {
        var number = _entries.Count + 1;
        var snapshot = new Snapshot
        {
            Id = $"{number:D64}",
            Time = TimeOf(number),
            Tree = default,
            Paths = [],
        };
        _entries.Add(
            new(
                snapshot,
                new()
                {
                    Engine = "mariadb",
                    Id = "shop",
                    Name = "shop",
                    Type = type,
                    Details = [.. details, ChainSequence.Format(number)],
                }
            )
        );
    }
}
