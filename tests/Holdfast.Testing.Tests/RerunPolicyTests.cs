using Holdfast.TestRunner;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class RerunPolicyTests
{
    private const string Timeout = "System.TimeoutException : role web is online: not within 60 s";
    private const string Several = "System.AggregateException : One or more errors occurred. (a) (b)";
    private const string Difference = "Assert.Equal() Failure: Collections differ";

    private static readonly TestMethod Test = new("Project", "Class.Method", Tier.Lab, Area.Cluster);

    [Theory]
    [InlineData(Timeout)]
    [InlineData($"{Timeout}\n---- Assert.Equal() Failure: Strings differ")]
    [InlineData("Holdfast.Lab.Clusters.UnprovokedRetryException : 'holdfast role move' needs a retry")]
    [InlineData(
        $"{Several}\n---- Holdfast.EndToEnd.Tests.Labs.LabSetupException : no cluster\n-------- System.IO.IOException : full\n"
            + "---- The following constructor parameters did not have matching fixture data: ThreeNodes lab"
    )]
    public void A_failure_that_a_busy_machine_can_cause_is_rerun(string message) =>
        Assert.Equal([Test], RerunPolicy.Choose([Failure(message)]));

    [Theory]
    [InlineData(Difference)]
    [InlineData("b still ran when c had begun")]
    [InlineData($"Assert.Equal() Failure: Strings differ\nActual: {Timeout}")]
    [InlineData("System.IO.InvalidDataException : pack 1a2b has another hash")]
    [InlineData($"Holdfast.Testing.SafetyViolationException : b has all rows\n---- {Timeout}")]
    [InlineData($"{Timeout}\n---- Holdfast.Testing.SafetyViolationException : b has all rows")]
    [InlineData($"{Several}\n---- {Difference}\n---- {Timeout}")]
    [InlineData(Several)]
    [InlineData("")]
    public void A_failure_that_may_be_about_owners_or_data_is_not_rerun(string message) =>
        Assert.Empty(RerunPolicy.Choose([Failure(message)]));

    [Fact]
    public void A_quick_test_is_not_rerun() =>
        Assert.Empty(RerunPolicy.Choose([Failure(Timeout) with { Method = Test with { Tier = Tier.Quick } }]));

    [Fact]
    public void A_theory_is_not_rerun_if_one_row_found_different_data() =>
        Assert.Empty(RerunPolicy.Choose([Failure(Timeout), Failure(Difference)]));

    [Theory]
    [InlineData(RerunPolicy.Limit, RerunPolicy.Limit)]
    [InlineData(RerunPolicy.Limit + 1, 0)]
    public void Many_failures_are_not_rerun(int failures, int reruns)
    {
        var results = Enumerable
            .Range(0, failures)
            .Select(number => Failure(Timeout) with { Method = Test with { Name = $"Class.Method{number}" } });

        Assert.Equal(reruns, RerunPolicy.Choose(results).Count);
    }

    [Theory]
    [InlineData(nameof(Outcome.Passed), nameof(Outcome.Flaky))]
    [InlineData(nameof(Outcome.Failed), nameof(Outcome.Failed))]
    [InlineData(nameof(Outcome.Skipped), nameof(Outcome.Failed))]
    public void Only_a_rerun_that_passes_makes_a_test_flaky_and_both_outputs_are_kept(string rerun, string expected)
    {
        var second = Failure("") with { Outcome = Enum.Parse<Outcome>(rerun), Reports = ["second.trx"] };

        var result = RerunPolicy.Combine(Failure(Timeout), [second]);

        Assert.Equal(expected, result.Outcome.ToString());
        Assert.Equal(["first.trx", "second.trx"], result.Reports);
        Assert.Contains(Timeout, result.Message, StringComparison.Ordinal);
    }

    private static TestResult Failure(string message) =>
        new(Test, Test.Name, Outcome.Failed, TimeSpan.Zero, message) { Reports = ["first.trx"] };
}
