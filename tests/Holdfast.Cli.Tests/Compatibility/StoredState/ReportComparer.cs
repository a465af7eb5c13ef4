using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Compares JSON reports with those of a released build. New fields and items are allowed.</summary>
/// <param name="isIgnored">Receives the path and the expected value.</param>
internal sealed class ReportComparer(Func<string, JsonNode, bool>? isIgnored = null)
{
    public void AssertNothingIsLost(string expectedDirectory, string actualDirectory)
    {
        var names = new DirectoryInfo(expectedDirectory).GetFiles().Select(file => file.Name).ToList();
        var lost = names
            .SelectMany(name => Lost(name, Read(expectedDirectory, name), Read(actualDirectory, name)))
            .ToList();

        Assert.NotEmpty(names);
        if (lost.Count > 0)
            throw new SafetyViolationException($"Differences from the released build:\n{string.Join('\n', lost)}");
    }

    /// <summary>Checks the diff of released policies. Their default checks may not have been created yet.</summary>
    public static void AssertJobsAreUnchanged(JsonNode diff) =>
        Assert.All(diff["changes"]!.AsArray(), change =>
            Assert.Matches("^create .*-check$", $"{change!["action"]} {change["role"]}")
        );

    private static JsonNode? Read(string directory, string name) =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(directory, name)));

    /// <summary>Lists the expected values that are missing or different.</summary>
    private IEnumerable<string> Lost(string path, JsonNode? expected, JsonNode? actual) =>
        (expected, actual) switch
        {
            _ when expected is null || isIgnored?.Invoke(path, expected) == true => [],
            (JsonObject old, JsonObject current) => old.SelectMany(member =>
                Lost($"{path}.{member.Key}", member.Value, current[member.Key])
            ),
            (JsonArray old, JsonArray { Count: > 0 } current) => old.SelectMany(
                (item, index) =>
                    current.Select(other => Lost($"{path}[{index}]", item, other).ToList()).MinBy(lost => lost.Count)!
            ),
            _ when JsonNode.DeepEquals(expected, actual) => [],
            _ => [$"{path}: was {expected.ToJsonString()}, is {actual?.ToJsonString()}"],
        };
}
