using System.Globalization;

namespace Holdfast.TestRunner;

/// <summary>What one run observed.</summary>
internal sealed class RunReport
{
    private const int Slowest = 20;
    private const int MessageLength = 1500;

    public List<TestResult> Results { get; } = [];

    /// <summary>Gets the failures that belong to no test.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Gets what the reader should know, although it fails nothing.</summary>
    public List<string> Notes { get; } = [];

    public List<(string Step, TimeSpan Duration)> Durations { get; } = [];

    public Totals Totals =>
        new(
            Count(Outcome.Passed) + Count(Outcome.Flaky),
            Count(Outcome.Failed) + Problems.Count,
            Count(Outcome.Skipped),
            Count(Outcome.Flaky)
        );

    /// <summary>Fails the run if it skipped a test. An area is the only place where most of its tests run.</summary>
    public void RequireNoSkips()
    {
        if (Count(Outcome.Skipped) > 0)
            Problems.Add(
                "The area is incomplete, because tests were skipped. Provide what they need, and run it again."
            );
    }

    /// <summary>Writes the summary. What needs attention comes last.</summary>
    public void WriteTo(TextWriter output)
    {
        Section(
            $"The {Slowest} slowest tests",
            Results.OrderByDescending(one => one.Duration).Take(Slowest).Select(one => Timed(one.Duration, one.Name))
        );
        Section("Steps", Durations.Select(step => Timed(step.Duration, step.Step)));
        Section("Notes", Notes);
        Section(
            "Skipped",
            With(Outcome.Skipped).CountBy(one => one.Message).Select(reason => $"{reason.Value, 5}  {reason.Key}")
        );
        Section("Flaky: failed, then passed alone", With(Outcome.Flaky).Select(Describe));
        Section("Failed", With(Outcome.Failed).Select(Describe).Concat(Problems));

        void Section(string title, IEnumerable<string> lines)
        {
            if (string.Join('\n', lines) is { Length: > 0 } text)
                output.WriteLine($"\n== {title}\n{text}");
        }
    }

    public static string Timed(TimeSpan duration, string what) =>
        string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds, 5:0} s  {what}");

    private static string Describe(TestResult result)
    {
        var message = result.Message.Length > MessageLength ? $"{result.Message[..MessageLength]}…" : result.Message;
        var details = $"{message.TrimEnd()}\nOutput: {string.Join(", ", result.Reports)}";
        return $"{result.Name}\n    {details.ReplaceLineEndings("\n    ")}";
    }

    private IEnumerable<TestResult> With(Outcome outcome) => Results.Where(result => result.Outcome == outcome);

    private int Count(Outcome outcome) => With(outcome).Count();
}
