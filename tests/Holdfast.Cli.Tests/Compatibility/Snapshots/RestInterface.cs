using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>The routes and schemas of the OpenAPI document, which another test compares with the service.</summary>
internal static class RestInterface
{
    public static IEnumerable<InterfaceEntry> Describe()
    {
        var document = JsonNode.Parse(File.ReadAllBytes(Path.Combine(Repository.Root, "docs/api/openapi.json")))!;
        var schemas = document["components"]!["schemas"]!;
        var routes = (
            from path in Members(document["paths"])
            from method in Members(path.Value)
            select (Name: $"{method.Key.ToUpperInvariant()} {path.Key}", Operation: method.Value!)
        ).ToList();

        HashSet<string> requests = [];
        foreach (var route in routes)
            AddReferencedSchemas(route.Operation["requestBody"], schemas, requests);
        return
        [
            .. routes.SelectMany(route => DescribeRoute(route.Name, route.Operation)),
            .. Members(schemas).Select(schema => new InterfaceEntry($"schema {schema.Key}", FieldsOf(schema.Value!))),
            .. requests.Select(name =>
                InterfaceEntry.Requirements($"schema {name}", Texts(schemas[name]!["required"]))
            ),
        ];
    }

    private static IEnumerable<InterfaceEntry> DescribeRoute(string name, JsonNode operation) =>
        [
            new(
                name,
                [
                    .. Items(operation["parameters"]).Select(one => $"{one["name"]}={ShapeOf(one["schema"])}"),
                    .. Contents("body", operation["requestBody"]),
                    .. Members(operation["responses"]).SelectMany(response => Contents(response.Key, response.Value)),
                ]
            ),
            InterfaceEntry.Requirements(
                name,
                [
                    .. Items(operation["parameters"]).Where(IsRequired).Select(one => $"{one["name"]}"),
                    .. IsRequired(operation["requestBody"]) ? ["body"] : Array.Empty<string>(),
                ]
            ),
        ];

    private static IEnumerable<string> Contents(string name, JsonNode? message) =>
        message is null
            ? []
            : Members(message["content"])
                .Select(content => $"{name}={content.Key},{ShapeOf(content.Value!["schema"])}")
                .DefaultIfEmpty(name);

    private static IEnumerable<string> FieldsOf(JsonNode schema) =>
        [
            .. Texts(schema["enum"]),
            .. Members(schema["properties"]).Select(property => $"{property.Key}={ShapeOf(property.Value)}"),
            .. Items(schema["anyOf"]).SelectMany(FieldsOf),
        ];

    private static string ShapeOf(JsonNode? node) =>
        node switch
        {
            not JsonObject { Count: > 0 } => "any",
            _ when node["$ref"] is { } reference => NameOf(reference),
            _ when node["items"] is { } item => $"[{ShapeOf(item)}]",
            _ when node["additionalProperties"] is JsonObject value => $"{{{ShapeOf(value)}}}",
            _ => string.Join(
                '|',
                Texts(node["type"])
                    .Concat(Items(node["anyOf"]).Select(ShapeOf))
                    .Where(type => type is not ("null" or ""))
            ),
        };

    private static void AddReferencedSchemas(JsonNode? node, JsonNode schemas, HashSet<string> found)
    {
        if (node is JsonObject && node["$ref"] is { } reference && found.Add(NameOf(reference)))
            AddReferencedSchemas(schemas[NameOf(reference)], schemas, found);
        foreach (var child in Members(node).Select(member => member.Value).Concat(Items(node)))
            AddReferencedSchemas(child, schemas, found);
    }

    private static string NameOf(JsonNode reference) => reference.ToString().Split('/')[^1];

    private static bool IsRequired(JsonNode? input) => (bool?)input?["required"] == true;

    private static JsonObject Members(JsonNode? node) => node as JsonObject ?? [];

    private static IEnumerable<JsonNode> Items(JsonNode? node) => (node as JsonArray ?? []).OfType<JsonNode>();

    private static IEnumerable<string> Texts(JsonNode? node) =>
        node is JsonValue ? [node.ToString()] : Items(node).Select(item => item.ToString());
}
