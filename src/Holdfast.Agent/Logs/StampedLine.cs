using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Agent.Logs;

/// <summary>A line that the agent writes for a job or a command: <c>TIME RUN#ATTEMPT TEXT</c>, or <c>TIME - TEXT</c>.</summary>
internal readonly partial record struct StampedLine(DateTimeOffset At, string? Run, string Text)
{
    public const string NoRun = "-";

    public static string Format(DateTimeOffset at, string attempt, string output)
    {
        var time = at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        return string.Concat(output.TrimEnd('\n').Split('\n').Select(line => $"{time} {attempt} {line}\n"));
    }

    public static StampedLine? TryParse(string line) =>
        Prefix().Match(line) is { Success: true, Groups: [var prefix, var time, var run] }
        && DateTimeOffset.TryParse(time.ValueSpan, CultureInfo.InvariantCulture, out var at)
            ? new(at, run.Success ? run.Value : null, line[prefix.Length..])
            : null;

    // Earlier releases wrote whole seconds.
    [GeneratedRegex(@"^([0-9-]{10}T[0-9:.]{8,12}Z) (?:-|([^ #]+)#[0-9]+) ")]
    private static partial Regex Prefix();
}
