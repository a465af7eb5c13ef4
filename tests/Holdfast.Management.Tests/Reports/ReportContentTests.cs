using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Capacity;
using Holdfast.Management.Reports;
using Holdfast.Management.Repository.Rows;
using Microsoft.VisualBasic.FileIO;
using static Holdfast.Management.Tests.Fleet.FleetSamples;

namespace Holdfast.Management.Tests.Reports;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ReportContentTests
{
    private static readonly SummaryReport Empty = new("prod", Now.AddDays(-1), Now, [], [], [], [], [], []);

    [Theory]
    [InlineData("=1+1", "'=1+1")]
    [InlineData("+1", "'+1")]
    [InlineData("-1", "'-1")]
    [InlineData("@SUM(A1)", "'@SUM(A1)")]
    [InlineData("  =1", "'  =1")]
    [InlineData("＝1", "'＝1")]
    [InlineData("a;=1;\"=2\",+3", "a;'=1;'\"=2\",+3")]
    [InlineData("/srv/a,-b;@old@a", "/srv/a,-b;@old@a")]
    [InlineData("/srv/a;-cmd|x!A1", "/srv/a;'-cmd|x!A1")]
    [InlineData("\t=1\r\n=2", @"\x09=1\x0d\x0a=2")]
    [InlineData("Größe, \"a-b\" = 1", "Größe, \"a-b\" = 1")]
    public void Text_stays_in_its_cell_and_never_starts_a_formula(string text, string cell)
    {
        var row = ParseCsv(ReportCsv.Write(Empty with { Gaps = [new(text, "rpo-missed", text, false)] }))[1];

        Assert.Equal((cell, cell), (row["name"], row["detail"]));
    }

    [Fact]
    public void What_is_unknown_is_not_shown_as_zero_or_none()
    {
        var report = Empty with { Jobs = null, Fleet = null, Gaps = null, Verification = null, Vaults = [new("s3")] };

        var rows = ParseCsv(ReportCsv.Write(report));

        Assert.Equal("runs unknown, coverage unknown, 1 vault not measured", report.Headline);
        Assert.Equal(4, ReportText.Lines(report).Count(line => line == "  unknown"));
        Assert.Equal(4, rows.Count(row => row["status"] == "unknown"));
        Assert.Equal(4, rows[^1].Values.Count(cell => cell == "unknown"));
    }

    [Theory]
    [InlineData(JobStatus.Blocked, 1, true)]
    [InlineData(JobStatus.Retrying, 1, true)]
    [InlineData(JobStatus.Running, 25, true)]
    [InlineData(JobStatus.Running, 1, false)]
    public void A_job_that_reaches_no_result_is_named(JobStatus status, int hours, bool isNamed)
    {
        Dictionary<string, long> figures = [];
        var run = new RunInfo("1", Now.AddHours(-hours), JobState.Running, "", "a", 1, 0, 0, null, null, null, figures);
        var job = new JobInfo("nightly", "backup", "every 1h", run.State, "", "a", null, null, run, Status: status);

        Assert.Equal(isNamed, ReportSections.UnfinishedJobs([job], Now).Any());
    }

    [Fact]
    public void A_vault_has_the_time_of_its_measurement() =>
        Assert.Contains("measured at 20", ReportText.Lines(Empty with { Vaults = [new("office", Now, 5000)] }).Last());

    [Fact]
    public void A_vault_that_shrank_has_a_negative_number()
    {
        var report = Empty with { Vaults = [new("office", Now, 5000, 100, -2048, 0)] };

        Assert.Equal("-2048", ParseCsv(ReportCsv.Write(report))[1]["growth_bytes"]);
        Assert.Contains("growth -2", ReportText.Lines(report).Last());
    }

    [Fact]
    public void A_long_section_keeps_its_failures_with_masked_secrets_and_says_what_it_omits()
    {
        var failed = new RunSummary("z", "backup", Failed: 1, LastProblem: "password=Hunter2x\nVaults");
        var report = Empty with { Jobs = ReportSections.Runs([new("a", "backup", 1), new("b", "backup", 1), failed]) };

        var lines = ReportText.Lines(report, maxRows: 1).ToList();

        Assert.Contains(@"  - z: 0 runs succeeded, 1 failed. Last problem: password=***masked***\x0aVaults", lines);
        Assert.Contains("  The CSV file has 2 more.", lines);
    }

    [Theory]
    [InlineData(1, 23, false)]
    [InlineData(7, Holdfast.Fleet.FleetLimits.Runs - 1, true)]
    public void Fleet_counts_omit_restores_and_say_if_older_runs_were_dropped(int days, int succeeded, bool truncated)
    {
        var runs = Enumerable
            .Range(1, Holdfast.Fleet.FleetLimits.Runs)
            .Select(hour => Run(FleetRunState.Completed) with { Ended = Now.AddHours(-hour) })
            .ToList();
        runs[0] = runs[0] with { Job = Holdfast.Fleet.Jobs.RunService.RestoreJob };

        var summary = ReportSections.FleetRuns(new(Machine("laptop"), runs), new(Now.AddDays(-days), Now));

        Assert.Equal((succeeded, truncated), (summary.Succeeded, summary.Truncated));
    }

    [Fact]
    public void A_fleet_machine_is_verified_by_the_last_check_of_its_vault()
    {
        var fleet = View(
            Machine("a") with
            {
                LastCheck = Now,
            },
            Machine("b") with
            {
                LastCheck = Now,
                CheckFailed = true,
            },
            Machine("c"),
            Machine("d") with
            {
                State = FleetMachineState.Damaged,
            }
        );
        var items = fleet.Machines.Select(machine => new CoverageItem("fleet-machine", machine.Name)
        {
            Gaps = [],
            Policies = [],
            Jobs = [],
            Copies = [],
        });

        var results = ReportSections.Verification(new([.. items], []), fleet);

        Assert.Equal(
            ["b failed", "c unverified", "d unknown", "a passed"],
            results.Select(one => $"{one.Item[^1]} {one.Status}")
        );
    }

    [Fact]
    public void Only_history_gaps_that_touch_the_period_are_mentioned()
    {
        var warnings = ReportSections.HistoryWarnings(
            [new("lost", "a", null, Now.AddDays(-3), null), new("journal", "b", Now.AddHours(-1), null, "It is down.")],
            new(Now.AddDays(-1), Now)
        );

        Assert.Contains("node b", Assert.Single(warnings));
    }

    [Theory]
    [InlineData(new[] { 10, 20, 30 }, new[] { 120, 110, 100 }, "10 days")]
    [InlineData(new[] { 10, 10, 10 }, new[] { 200, 150, 100 }, "2 days")] // Other data fills the disk.
    [InlineData(new[] { 10, 20, 30 }, new[] { 20, 10, 1000 }, "100 days")] // The disk was enlarged.
    [InlineData(new[] { 30, 20, 10 }, new[] { 80, 90, 100 }, "not growing")]
    [InlineData(new[] { 10, 20 }, new[] { 15, 5 }, "less than a day")]
    [InlineData(new[] { 10 }, new[] { 0 }, "full")]
    [InlineData(new[] { 10 }, new[] { 100 }, "unknown")]
    [InlineData(new[] { 10, 20, 30 }, new int[0], "unknown")]
    public void The_forecast_follows_daily_sizes_and_free_space(int[] size, int[] free, string expected)
    {
        var rate = CapacityTrend.BytesPerDay(Daily(size), Daily(free));

        var vault = new VaultCapacity("office", Now, size[^1], free is [.., var left] ? left : null, BytesPerDay: rate);

        Assert.Equal(expected, vault.Forecast);

        static ChartPoint[] Daily(int[] values) =>
            [.. values.Select((value, day) => new ChartPoint(Now.AddDays(day), value, value))];
    }

    /// <summary>Reads CSV with an independent parser.</summary>
    internal static List<Dictionary<string, string>> ParseCsv(byte[] file)
    {
        using var parser = new TextFieldParser(new MemoryStream(file)) { Delimiters = [","], TrimWhiteSpace = false };
        var header = parser.ReadFields()!;
        List<Dictionary<string, string>> rows = [];
        while (parser.ReadFields() is { } cells)
        {
            Assert.Equal(header.Length, cells.Length);
            rows.Add(header.Zip(cells).ToDictionary());
        }

        return rows;
    }
}
