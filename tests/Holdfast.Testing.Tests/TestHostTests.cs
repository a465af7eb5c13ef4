using Holdfast.TestRunner;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Integration), Area(Area.Tooling), Slow]
public sealed class TestHostTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [RootFact]
    public async Task A_test_that_hangs_fails_alone_with_its_stacks_and_the_others_still_run()
    {
        var failed = await RunSamplesAsync(SabotagedTests.Hang);

        Assert.StartsWith("It hung for 15 s.", failed.Message, StringComparison.Ordinal);
        var stacks = await File.ReadAllTextAsync(_directory["samples.stacks"]);
        Assert.Contains("futex", stacks, StringComparison.Ordinal);
        Assert.Contains($"{nameof(SabotagedTests)}+<InitializeAsync>", stacks, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_test_that_ends_its_host_fails_alone_and_the_others_still_run()
    {
        var failed = await RunSamplesAsync(SabotagedTests.Crash);

        Assert.StartsWith("The test host ended during this test", failed.Message, StringComparison.Ordinal);
    }

    private async Task<TestResult> RunSamplesAsync(string fault)
    {
        var tests = TestCatalog.Read("Holdfast.Testing.Tests", typeof(SabotagedTests)).ToList();
        var host = new TestHost(_directory.Path, _directory[fault], isLong: false)
        {
            HangLimit = fault == SabotagedTests.Hang ? TimeSpan.FromSeconds(15) : Wait.Limit,
        };

        var (results, problems) = await host.RunAsync("samples", tests, default);

        Assert.Empty(problems);
        Assert.Equal(tests.Count - 1, results.Count(result => result.Outcome == Outcome.Passed));
        var failed = Assert.Single(results, result => result.Outcome == Outcome.Failed);
        Assert.Empty(RerunPolicy.Choose(results));
        return failed;
    }
}
