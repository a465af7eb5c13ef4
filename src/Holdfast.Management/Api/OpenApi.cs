using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Api;

/// <summary>The API as an OpenAPI 3.1 document, made of the same operations that are served. Shapes are what the serializer itself says of its types (JSON Schema 2020-12, as 3.1 has it).</summary>
internal static partial class OpenApi
{
    private const string Json = "application/json";
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n", Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The document's text.</summary>
    public static string Write(IEnumerable<Operation> operations)
    {
        SortedDictionary<string, JsonTypeInfo> shapes = new(StringComparer.Ordinal) { [nameof(ApiProblem)] = ApiJson.Default.ApiProblem };
        var paths = new JsonObject();
        foreach (var path in operations.OrderBy(operation => operation.Path, StringComparer.Ordinal).GroupBy(operation => operation.Path))
        {
            var item = new JsonObject();
            foreach (var operation in path.OrderBy(operation => operation.Method, StringComparer.Ordinal)) item[operation.Method.ToLowerInvariant()] = Describe(operation, shapes);
            paths[ApiRoutes.Base + path.Key] = item;
        }

        var document = new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "Holdfast", ["version"] = "1", ["description"] = "The management API. Errors are problem+json (RFC 9457) with a stable code. State-changing requests with unknown fields or query parameters are rejected. x-alias gives an alternative path." },
            ["security"] = new JsonArray(new JsonObject { ["token"] = new JsonArray() }, new JsonObject { ["session"] = new JsonArray() }),
            ["tags"] = new JsonArray([.. ApiArea.All.Select(area => new JsonObject { ["name"] = area.Name, ["description"] = area.Meaning })]),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = new JsonObject
                {
                    ["token"] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer" },
                    ["session"] = new JsonObject { ["type"] = "apiKey", ["in"] = "cookie", ["name"] = ApiRoutes.SessionCookie, ["description"] = $"Set by POST {ApiRoutes.Base}/session. State-changing requests must send its csrf value in the {ApiRoutes.CsrfHeader} header." },
                },
                ["schemas"] = new JsonObject(shapes.Select(shape => KeyValuePair.Create<string, JsonNode?>(shape.Key, SchemaOf(shape.Key, shape.Value)))),
            },
        };
        return document.ToJsonString(Indented) + "\n";
    }

    private static JsonObject Describe(Operation operation, SortedDictionary<string, JsonTypeInfo> shapes)
    {
        var parameters = new JsonArray();
        foreach (Match part in Parameters().Matches(operation.Path)) parameters.Add(new JsonObject { ["name"] = part.Groups[1].Value, ["in"] = "path", ["required"] = true, ["schema"] = Text() });
        foreach (var (name, meaning) in operation.Query) parameters.Add(new JsonObject { ["name"] = name, ["in"] = "query", ["description"] = meaning, ["schema"] = Text() });
        if (operation.Changes) parameters.Add(new JsonObject { ["name"] = "Idempotency-Key", ["in"] = "header", ["description"] = "Repeating a key within 24 hours returns the original response.", ["schema"] = Text() });
        var answer = operation.Answer is { } type ? Content(Json, Reference(type, shapes)) : operation.StreamAnswer is { } media ? Content(media, Text()) : null;
        var ok = new JsonObject { ["description"] = "Done." };
        if (answer is not null) ok["content"] = answer;
        var described = new JsonObject
        {
            ["operationId"] = OperationId(operation),
            ["summary"] = operation.Summary,
            ["tags"] = new JsonArray(operation.Areas[0]),
            ["x-areas"] = new JsonArray([.. operation.Areas.Select(area => (JsonNode)area)]),
            ["x-level"] = operation.Level.ToString().ToLowerInvariant(),
            ["parameters"] = parameters,
            ["responses"] = new JsonObject
            {
                ["200"] = ok,
                ["default"] = new JsonObject { ["description"] = "An error, with its cause and the next step.", ["content"] = Content("application/problem+json", Reference(ApiJson.Default.ApiProblem, shapes)) },
            },
        };
        if (operation.Level == AccessLevel.None) described["security"] = new JsonArray(); // It is how somebody becomes somebody.
        if (ApiAliases.OfPath(operation.Path) is { } alias) described["x-alias"] = ApiRoutes.Base + alias;
        if (operation.Acts.Count > 0)
        {
            described["x-second-person"] = new JsonArray([.. operation.Acts.Select(act => (JsonNode)act.Name)]);
            described["responses"]!["202"] = new JsonObject { ["description"] = "Not executed yet: the request is waiting for approval.", ["content"] = Content(Json, Reference(RestJson.Default.ApprovalAsked, shapes)) };
        }

        if (operation.Body is { } body) described["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content(Json, Reference(body, shapes)) };
        else if (operation.TextBody is { } text) described["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content(text, Text()) };
        return described;
    }

    // Derived from the route, so it is as stable as the route: POST /roles/{role}/move is postRolesByRoleMove.
    private static string OperationId(Operation operation) => operation.Method.ToLowerInvariant()
        + string.Concat(Parameters().Replace(operation.Path, "by-$1").Split(['/', '-'], StringSplitOptions.RemoveEmptyEntries).Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static JsonObject Text() => new() { ["type"] = "string" };

    private static JsonObject Content(string media, JsonNode schema) => new() { [media] = new JsonObject { ["schema"] = schema } };

    private static JsonObject Reference(JsonTypeInfo type, SortedDictionary<string, JsonTypeInfo> shapes)
    {
        if (type.ElementType is { } element && type.Kind == JsonTypeInfoKind.Enumerable)
        {
            var of = type.Options.GetTypeInfo(element);
            return new JsonObject { ["type"] = "array", ["items"] = Reference(of, shapes) };
        }

        shapes[NameOf(type.Type)] = type;
        return new JsonObject { ["$ref"] = $"#/components/schemas/{NameOf(type.Type)}" };
    }

    private static string NameOf(Type type) => type.IsGenericType ? type.Name[..type.Name.IndexOf('`', StringComparison.Ordinal)] + string.Concat(type.GetGenericArguments().Select(NameOf)) : type.Name;

    private static JsonNode SchemaOf(string name, JsonTypeInfo type) => type.GetJsonSchemaAsNode(new JsonSchemaExporterOptions
    {
        TreatNullObliviousAsNonNullable = true,
        TransformSchemaNode = (context, node) => context.TypeInfo.Type == typeof(PolicySchedule) ? ScheduleWords.Schema() : Rebase(node, name), // It has a converter of its own, which cannot say.
    });

    // The exporter refers to a repeated type from the root of its own schema; OpenAPI resolves references from the root of the document.
    private static JsonNode Rebase(JsonNode node, string name)
    {
        if (node is JsonObject schema && (string?)schema["$ref"] is ['#', .. var pointer]) schema["$ref"] = $"#/components/schemas/{name}{pointer}";
        return node;
    }

    [GeneratedRegex(@"\{\**([a-z]+)\}", RegexOptions.IgnoreCase)]
    private static partial Regex Parameters();
}
