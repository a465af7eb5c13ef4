using System.Xml.Linq;
using Holdfast.TestRunner;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class RunReportTests
{
    private const string Trx = """
        <TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010">
          <Results>
            <UnitTestResult testId="1" testName="C.Theory(n: 1)" duration="00:00:07.5" outcome="Passed" />
            <UnitTestResult testId="2" testName="C.Theory(n: 2)" duration="00:00:01" outcome="Failed">
              <Output><ErrorInfo><Message>1 &lt; 2</Message></ErrorInfo></Output>
            </UnitTestResult>
            <UnitTestResult testId="3" testName="C.Mounts" outcome="NotExecuted">
              <Output><ErrorInfo><Message>Needs root.</Message></ErrorInfo></Output>
            </UnitTestResult>
          </Results>
          <TestDefinitions>
            <UnitTest id="1"><TestMethod className="C" name="Theory" /></UnitTest>
            <UnitTest id="2"><TestMethod className="C" name="Theory" /></UnitTest>
            <UnitTest id="3"><TestMethod className="C" name="Mounts" /></UnitTest>
          </TestDefinitions>
        </TestRun>
        """;

    private static readonly TestMethod[] Expected = [Method("Theory"), Method("Mounts"), Method("NeverRan")];

    [Fact]
    public void An_area_with_a_skipped_test_is_not_green()
    {
        var method = new TestMethod("Project", "Class.Method", Tier.Machine, Area.Resources);
        var report = new RunReport();
        report.Results.Add(new(method, "first", Outcome.Passed, TimeSpan.Zero, ""));
        report.RequireNoSkips();
        Assert.True(report.Totals.IsGreen);

        report.Results.Add(new(method, "second", Outcome.Skipped, TimeSpan.Zero, "No kernel."));
        report.RequireNoSkips();

        Assert.False(report.Totals.IsGreen);
    }

    [Fact]
    public void Each_row_counts_and_a_test_without_a_result_has_failed()
    {
        var report = new RunReport();
        report.Results.AddRange(TrxReport.Read(XDocument.Parse(Trx), "run.trx", Expected));
        using var text = new StringWriter();

        report.WriteTo(text);

        Assert.Equal("1 passed, 2 failed, 1 skipped", report.Totals.ToString());
        Assert.Matches(@"slowest tests\n +8 s  C\.Theory\(n: 1\)", text.ToString());
        Assert.Matches(@"Skipped\n +1  Needs root\.", text.ToString());
        Assert.Matches(@"(?s)Failed\nC\.Theory\(n: 2\)\n +1 < 2\n +Output: run\.trx\nC\.NeverRan", text.ToString());
    }

    [Fact]
    public void Without_a_report_every_test_has_failed() =>
        Assert.Equal(
            [Outcome.Failed, Outcome.Failed, Outcome.Failed],
            TrxReport.Read(null, "run.trx", Expected).Select(result => result.Outcome)
        );

    [Fact]
    public void A_flaky_test_passes_the_run_and_is_listed()
    {
        var report = new RunReport();
        report.Results.Add(
            new(Expected[0], "C.Theory", Outcome.Flaky, default, "late") { Reports = ["1.trx", "2.trx"] }
        );
        using var text = new StringWriter();

        report.WriteTo(text);

        Assert.Equal(new Totals(1, 0, 0, 1), report.Totals);
        Assert.Matches(@"Flaky.*\nC\.Theory\n +late\n +Output: 1\.trx, 2\.trx", text.ToString());
    }

    [Fact]
    public void A_run_is_not_green_without_a_test_or_with_a_problem()
    {
        var report = new RunReport();
        Assert.False(report.Totals.IsGreen);

        report.Results.Add(new(Expected[0], "C.Theory", Outcome.Passed, default, ""));
        Assert.True(report.Totals.IsGreen);

        report.Problems.Add("A fixture could not be disposed.");
        Assert.False(report.Totals.IsGreen);
    }

    [Fact]
    public void A_full_run_continues_only_with_the_same_sources()
    {
        using var directory = new TempDirectory();
        var passed = new AreaResult(new(10, 0, 1, 0), TimeSpan.FromMinutes(2));

        new FullRunProgress("abc", new() { [Area.Sync] = passed }).Save(directory["full.json"]);

        Assert.Equal(passed, FullRunProgress.Load(directory["full.json"], "abc").Passed[Area.Sync]);
        Assert.Empty(FullRunProgress.Load(directory["full.json"], "abd").Passed);
    }

    private static TestMethod Method(string name) => new("Project", $"C.{name}", Tier.Integration, Area.Sync);
}
