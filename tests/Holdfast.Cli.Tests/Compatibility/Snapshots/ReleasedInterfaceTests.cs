using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Compares the build with what the release documented. README.md describes the snapshot.</summary>
[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class ReleasedInterfaceTests
{
    [Fact]
    public void Nothing_that_the_release_documented_has_been_removed()
    {
        var released = File.ReadLines(
            Path.Combine(Repository.Root, $"tests/Holdfast.Cli.Tests/Compatibility/Snapshots/{LastRelease.Name}.txt")
        );

        var changes = BreakingChanges(released.Select(InterfaceEntry.Parse), PublicInterface.Describe(manual: null));

        Assert.True(changes.Count == 0, $"Breaking changes since {LastRelease.Name}:\n{string.Join('\n', changes)}");
    }

    [Fact]
    [Slow]
    public void The_snapshot_for_the_next_release_has_only_what_is_documented()
    {
        var entries = PublicInterface.Describe(new Manual());
        var artifacts = Directory.CreateDirectory(Path.Combine(Repository.Root, "artifacts"));
        File.WriteAllLines(Path.Combine(artifacts.FullName, "interface.txt"), entries.Select(entry => $"{entry}"));

        var members = entries.ToDictionary(entry => entry.Name, entry => entry.Members);
        Assert.Contains("--target=1", members["holdfast restore"]);
        Assert.DoesNotContain("holdfast worker", members.Keys);
        Assert.Contains("HOLDFAST_VAULT", members["environment"]);
        Assert.DoesNotContain("HOLDFAST_MARK", members["environment"]);
        Assert.Contains("hostname", members["json"]);
        Assert.DoesNotContain("certificateSerial", members["json"]);
    }

    [Theory]
    [InlineData("GET /job 200: name=string", "GET /job 200: name=string next=number", false)]
    [InlineData("GET /job 200: name=string", "GET /job 200: next=number", true)]
    [InlineData("GET /job 200: name=string", "GET /job 200: name=number", true)]
    [InlineData("holdfast job:", "holdfast jobs:", true)]
    [InlineData("holdfast job run requires: $1 --node", "holdfast job run requires: $1", false)]
    [InlineData("holdfast job run requires: $1", "holdfast job run requires: $1 --node", true)]
    public void Removals_other_types_and_new_requirements_are_breaking(string released, string current, bool breaks) =>
        Assert.Equal(
            breaks,
            BreakingChanges([InterfaceEntry.Parse(released)], [InterfaceEntry.Parse(current)]).Count > 0
        );

    [Theory]
    [InlineData("Step", "Stage", false)]
    [InlineData("title", "name", true)]
    [InlineData("\"required\": []", "\"required\": [\"title\"]", true)]
    public void A_schema_may_be_renamed_but_not_its_fields(string before, string after, bool breaks)
    {
        const string Document = """
            {
              "paths": { "/plan": { "put": { "requestBody": { "content": { "application/json": { "schema":
                { "type": "array", "items": { "$ref": "#/components/schemas/Step" } } } } } } } },
              "components": { "schemas": { "Step": { "type": "object", "required": [], "properties":
                { "title": { "type": "string" }, "next": { "$ref": "#/components/schemas/Step" } } } } }
            }
            """;

        Assert.Equal(breaks, BreakingChanges(Describe(Document), Describe(Document.Replace(before, after))).Count > 0);

        static IEnumerable<InterfaceEntry> Describe(string json) =>
            InterfaceEntry.Merge(new RestInterface(JsonNode.Parse(json)!).DescribeRoutes());
    }

    private static List<string> BreakingChanges(
        IEnumerable<InterfaceEntry> released,
        IEnumerable<InterfaceEntry> current
    )
    {
        var byName = current.ToDictionary(entry => entry.Name);
        return [.. released.SelectMany(entry => entry.BreakingChanges(byName.GetValueOrDefault(entry.Name)))];
    }
}
