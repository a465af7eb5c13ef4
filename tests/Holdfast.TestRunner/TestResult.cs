namespace Holdfast.TestRunner;

internal enum Outcome
{
    Passed,
    Failed,
    Skipped,

    /// <summary>It failed, and then passed alone.</summary>
    Flaky,
}

/// <summary>The result of a fact, or of one row of a theory.</summary>
/// <param name="Name">The method's name, with the row's arguments.</param>
/// <param name="Message">Why it failed or was skipped.</param>
internal sealed record TestResult(TestMethod Method, string Name, Outcome Outcome, TimeSpan Duration, string Message)
{
    /// <summary>Gets the TRX files with the test's output, one for each attempt.</summary>
    public IReadOnlyList<string> Reports { get; init; } = [];

    /// <summary>Gets whether the report has nothing on the test, because its host ended early.</summary>
    public bool IsMissing { get; init; }
}
