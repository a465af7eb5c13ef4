using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>The routes of the OpenAPI document, which another test compares with the service.</summary>
/// <remarks>
/// No request or response contains a schema's name, so an object is named by its place in the message.
/// </remarks>
internal sealed class RestInterface(JsonNode document)
{
    private const string ErrorResponse = "default";

    public static IEnumerable<InterfaceEntry> Describe() =>
        new RestInterface(
            JsonNode.Parse(File.ReadAllBytes(Path.Combine(Repository.Root, "docs/api/openapi.json")))!
        ).DescribeRoutes();

    public IEnumerable<InterfaceEntry> DescribeRoutes() =>
        from path in Members(document["paths"])
        from method in Members(path.Value)
        from entry in DescribeRoute($"{method.Key.ToUpperInvariant()} {path.Key}", method.Value!)
        select entry;

    private IEnumerable<InterfaceEntry> DescribeRoute(string name, JsonNode operation)
    {
        var parameters = Items(operation["parameters"]).ToList();
        var body = operation["requestBody"];
        return
        [
            new(name, parameters.Select(parameter => $"{parameter["name"]}={TypeOf(parameter["schema"])}")),
            InterfaceEntry.Requirements(
                name,
                [
                    .. parameters.Where(IsRequired).Select(parameter => $"{parameter["name"]}"),
                    .. IsRequired(body) ? ["body"] : Array.Empty<string>(),
                ]
            ),
            .. body is null ? [] : DescribeMessage(name, "body", body),
            .. Members(operation["responses"])
                .SelectMany(response =>
                    DescribeMessage(response.Key == ErrorResponse ? "REST" : name, response.Key, response.Value!)
                ),
        ];
    }

    private IEnumerable<InterfaceEntry> DescribeMessage(string route, string name, JsonNode message)
    {
        var contents = Members(message["content"]);
        return
        [
            new(route, contents.Select(one => $"{name}={one.Key},{TypeOf(one.Value!["schema"])}").DefaultIfEmpty(name)),
            .. contents.SelectMany(one => DescribeValue($"{route} {name}", one.Value!["schema"], name == "body", [])),
        ];
    }

    /// <param name="parents">The schemas that contain the value. One that contains itself is described once.</param>
    private IEnumerable<InterfaceEntry> DescribeValue(string place, JsonNode? node, bool isInput, JsonNode[] parents)
    {
        if (Resolve(node) is not { } schema || parents.Contains(schema))
            return [];
        var fields = Members(schema["properties"]);
        string[] members = [.. Texts(schema["enum"]), .. fields.Select(field => $"{field.Key}={TypeOf(field.Value)}")];
        List<InterfaceEntry> entries = members.Length > 0 ? [new(place, members)] : [];
        if (isInput && fields.Count > 0)
            entries.Add(InterfaceEntry.Requirements(place, Texts(schema["required"])));

        (string Step, JsonNode? Schema)[] parts =
        [
            ("[]", schema["items"]),
            ("{}", schema["additionalProperties"]),
            .. Items(schema["anyOf"]).Select(choice => ("", choice)),
            .. fields.Select(field => ($".{field.Key}", field.Value)),
        ];
        return entries.Concat(
            parts.SelectMany(part => DescribeValue(place + part.Step, part.Schema, isInput, [.. parents, schema]))
        );
    }

    private string TypeOf(JsonNode? node) =>
        Resolve(node) switch
        {
            not { Count: > 0 } => "any",
            var schema when schema["items"] is { } item => $"[{TypeOf(item)}]",
            var schema when schema["additionalProperties"] is JsonObject value => $"{{{TypeOf(value)}}}",
            var schema when schema.ContainsKey("enum") => "string",
            var schema => string.Join(
                '|',
                Texts(schema["type"])
                    .Concat(Items(schema["anyOf"]).Select(TypeOf))
                    .Where(type => type is not ("null" or ""))
            ),
        };

    private JsonObject? Resolve(JsonNode? node) =>
        (node as JsonObject)?["$ref"] is { } reference
            ? document["components"]!["schemas"]![reference.ToString().Split('/')[^1]]!.AsObject()
            : node as JsonObject;

    private static bool IsRequired(JsonNode? input) => (bool?)input?["required"] == true;

    private static JsonObject Members(JsonNode? node) => node as JsonObject ?? [];

    private static IEnumerable<JsonNode> Items(JsonNode? node) => (node as JsonArray ?? []).OfType<JsonNode>();

    private static IEnumerable<string> Texts(JsonNode? node) =>
        node is JsonValue ? [node.ToString()] : Items(node).Select(item => item.ToString());
}
