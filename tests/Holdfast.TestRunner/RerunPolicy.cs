using System.Text.RegularExpressions;
using Holdfast.Testing;

namespace Holdfast.TestRunner;

/// <summary>Decides which failed tests run once more.</summary>
/// <remarks>
/// Any assertion may be a check for two owners, a lost write or different data, so the policy names what may be rerun
/// and not what may not: the failures that a busy machine can cause.
/// </remarks>
internal static partial class RerunPolicy
{
    /// <summary>More failures than this in one run have a common cause.</summary>
    public const int Limit = 5;

    /// <summary>Returns the methods to rerun. Every failed row of a theory must allow it.</summary>
    public static IReadOnlyList<TestMethod> Choose(IEnumerable<TestResult> results)
    {
        var failed = results.Where(result => result.Outcome == Outcome.Failed).GroupBy(row => row.Method).ToList();
        return failed.Count > Limit ? [] : [.. failed.Where(rows => rows.All(Allows)).Select(rows => rows.Key)];
    }

    /// <summary>Combines a failure with the results of its method's rerun.</summary>
    public static TestResult Combine(TestResult first, IReadOnlyList<TestResult> rerun)
    {
        if (first.Outcome != Outcome.Failed)
            return first;

        var second = rerun.FirstOrDefault(result => result.Outcome != Outcome.Passed);
        return first with
        {
            Outcome = second is null ? Outcome.Flaky : Outcome.Failed,
            Message = second is null ? first.Message : $"{second.Message}\nThe first attempt: {first.Message}",
            Reports = [.. first.Reports, .. rerun[0].Reports],
        };
    }

    private static bool Allows(TestResult failure) =>
        failure.Method.Tier != Tier.Quick
        && !failure.Message.Contains(nameof(SafetyViolationException), StringComparison.Ordinal)
        && Causes(failure.Message).All(cause => Transient().IsMatch(cause));

    // xunit lists each exception of a test that threw several, for example in its body and in its clean-up.
    private static IEnumerable<string> Causes(string message) =>
        message.StartsWith("System.AggregateException", StringComparison.Ordinal)
            ? DirectCause().Matches(message).Select(match => match.Groups[1].Value).DefaultIfEmpty(message)
            : [message];

    [GeneratedRegex("^---- (.*)", RegexOptions.Multiline)]
    private static partial Regex DirectCause();

    [GeneratedRegex(
        @"^([\w.]+\.(Timeout|TaskCanceled|OperationCanceled|UnprovokedRetry|LabSetup)Exception : "
            + "|The following constructor parameters did not have matching fixture data)"
    )]
    private static partial Regex Transient();
}
