using System.Globalization;
using System.Text.Json.Nodes;

namespace Holdfast.Management.Tests.Service;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class OpenApiTests(DevService dev)
{
    [Fact]
    public async Task Every_reference_resolves_to_a_schema()
    {
        var document = await DocumentAsync();

        var references = References(document).ToList();

        Assert.NotEmpty(references);
        Assert.All(references, reference => Assert.IsType<JsonObject>(Resolve(document, reference)));
    }

    [Fact]
    public async Task Every_operation_has_a_unique_id()
    {
        var paths = (await DocumentAsync())["paths"]!.AsObject();

        var ids = paths
            .SelectMany(path => path.Value!.AsObject())
            .Select(operation => (string?)operation.Value!["operationId"])
            .ToList();

        Assert.Contains("postRolesByRoleMove", ids);
        Assert.All(ids, id => Assert.Matches("^[a-z][A-Za-z0-9]+$", id));
        Assert.Distinct(ids, StringComparer.OrdinalIgnoreCase);
    }

    // A custom converter needs an entry in OpenApiConverterSchemas, or its values have no type in the console.
    [Fact]
    public async Task Only_the_inventory_that_a_machine_reports_is_untyped()
    {
        var schemas = (await DocumentAsync())["components"]!["schemas"];

        var untyped = EmptyObjects(schemas).Select(schema => schema.GetPath()["$.components.schemas.".Length..]);

        Assert.Equal(["MachineDetail.properties.volumes", "MachineDetail.properties.sharedVolumes"], untyped);
    }

    private static IEnumerable<JsonNode> EmptyObjects(JsonNode? node) =>
        node switch
        {
            JsonObject { Count: 0 } => [node],
            JsonObject members => members.SelectMany(member => EmptyObjects(member.Value)),
            JsonArray items => items.SelectMany(EmptyObjects),
            _ => [],
        };

    private async Task<JsonNode> DocumentAsync() =>
        JsonNode.Parse(await dev.Admin.Http.GetStringAsync("openapi/v1.json"))!;

    private static IEnumerable<string> References(JsonNode? node) =>
        node switch
        {
            JsonObject members => members.SelectMany(member =>
                member.Key == "$ref" ? [(string)member.Value!] : References(member.Value)
            ),
            JsonArray items => items.SelectMany(References),
            _ => [],
        };

    private static JsonNode? Resolve(JsonNode document, string reference) =>
        reference
            .Split('/')
            .Skip(1)
            .Aggregate<string, JsonNode?>(document, (node, step) =>
                node is JsonArray ? node[int.Parse(step, CultureInfo.InvariantCulture)] : node?[step]
            );
}
