using System.Globalization;

namespace Holdfast.Testing;

/// <summary>A test host's record of what it is running, from which the runner tells which test hangs.</summary>
/// <remarks>
/// The first line is the host's process ID. Each further line has a collection and the tests that it now works on.
/// </remarks>
/// <param name="Running">The methods that had started and not finished.</param>
public sealed record ProgressJournal(int ProcessId, IReadOnlySet<string> Running)
{
    /// <summary>The variable with the file's path.</summary>
    public const string Variable = "HOLDFAST_TEST_PROGRESS";

    /// <summary>Returns null if the host has not begun to run tests.</summary>
    public static ProgressJournal? Read(string path)
    {
        if (!File.Exists(path) || File.ReadAllLines(path) is not [var host, .. var lines])
            return null;
        var running = lines.Select(line => line.Split(' ')).GroupBy(line => line[0], line => line.Skip(1));
        return new(int.Parse(host, CultureInfo.InvariantCulture), running.SelectMany(all => all.Last()).ToHashSet());
    }

    internal static void Create(string path) => File.WriteAllText(path, $"{Environment.ProcessId}\n");

    internal static void Append(string path, Guid collection, IEnumerable<string> running) =>
        File.AppendAllText(path, $"{string.Join(' ', running.Distinct().Prepend($"{collection}"))}\n");
}
