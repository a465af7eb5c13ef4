using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Api;

/// <summary>The API as an OpenAPI 3.1 document, made of the same operations that are served. The console's types are generated from it.</summary>
internal static partial class OpenApi
{
    private const string Json = "application/json";
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n", Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // The data of each server-sent event, by event name. An approval event has no fields.
    private static readonly Dictionary<string, JsonTypeInfo?> Events = new()
    {
        ["service"] = RestJson.Default.ServiceInfo,
        ["cluster"] = ApiJson.Default.ClusterStatus,
        ["event"] = RestJson.Default.EventRow,
        ["operation"] = RestJson.Default.OperationRow,
        ["alert"] = RestJson.Default.AlertRow,
        ["approval"] = null,
    };

    /// <summary>The document's text.</summary>
    public static string Write(IEnumerable<Operation> operations)
    {
        var schemas = new OpenApiSchemas(operations.Select(operation => operation.Answer).Concat(Events.Values).OfType<JsonTypeInfo>());
        var paths = new JsonObject();
        foreach (var path in operations.OrderBy(operation => operation.Path, StringComparer.Ordinal).GroupBy(operation => operation.Path))
        {
            var item = new JsonObject();
            foreach (var operation in path.OrderBy(operation => operation.Method, StringComparer.Ordinal)) item[operation.Method.ToLowerInvariant()] = Describe(operation, schemas);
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
                ["schemas"] = schemas.Components(),
            },
        };
        return document.ToJsonString(Indented) + "\n";
    }

    private static JsonObject Describe(Operation operation, OpenApiSchemas schemas)
    {
        var parameters = new JsonArray();
        foreach (Match part in Parameters().Matches(operation.Path)) parameters.Add(new JsonObject { ["name"] = part.Groups[1].Value, ["in"] = "path", ["required"] = true, ["schema"] = Text() });
        foreach (var (name, meaning) in operation.Query) parameters.Add(new JsonObject { ["name"] = name, ["in"] = "query", ["description"] = meaning, ["schema"] = Text() });
        if (operation.Changes) parameters.Add(new JsonObject { ["name"] = "Idempotency-Key", ["in"] = "header", ["description"] = "Repeating a key within 24 hours returns the original response.", ["schema"] = Text() });
        var answer = operation.Answer is { } type ? Content(Json, schemas.OfResponse(type)) : operation.StreamAnswer is { } media ? Content(media, Text()) : null;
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
                ["default"] = new JsonObject { ["description"] = "An error, with its cause and the next step.", ["content"] = Content("application/problem+json", schemas.OfResponse(ApiJson.Default.ApiProblem)) },
            },
        };
        if (operation.Level == AccessLevel.None) described["security"] = new JsonArray(); // It is how somebody becomes somebody.
        if (operation.Contract.RestAlias is { } alias) described["x-alias"] = ApiRoutes.Base + alias;
        if (operation.Contract.IsWebSocket)
        {
            described["responses"]!.AsObject().Remove("200");
            described["responses"]!["101"] = new JsonObject { ["description"] = $"A WebSocket with binary messages. A session must offer the subprotocols binary and {ConnectionGuard.CsrfPrefix}VALUE, with its csrf value." };
        }

        if (operation.StreamAnswer == "text/event-stream") described["x-events"] = DescribeEvents(schemas);
        if (operation.Acts.Count > 0)
        {
            described["x-second-person"] = new JsonArray([.. operation.Acts.Select(act => (JsonNode)act.Name)]);
            described["responses"]!["202"] = new JsonObject { ["description"] = "Not executed yet: the request is waiting for approval.", ["content"] = Content(Json, schemas.OfResponse(RestJson.Default.ApprovalAsked)) };
        }

        if (operation.Body is { } body) described["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content(Json, schemas.OfRequest(body)) };
        else if (operation.TextBody is { } text) described["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content(text, Text()) };
        return described;
    }

    // Derived from the route, so it is as stable as the route: POST /roles/{role}/move is postRolesByRoleMove.
    private static string OperationId(Operation operation) => operation.Method.ToLowerInvariant()
        + string.Concat(Parameters().Replace(operation.Path, "by-$1").Split(['/', '-'], StringSplitOptions.RemoveEmptyEntries).Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static JsonObject Text() => new() { ["type"] = "string" };

    private static JsonObject Content(string media, JsonNode schema) => new() { [media] = new JsonObject { ["schema"] = schema } };

    // OpenAPI 3.1 cannot describe the items of a stream, so this is an object with one property per event.
    private static JsonObject DescribeEvents(OpenApiSchemas schemas)
    {
        var data = new JsonObject();
        foreach (var (name, type) in Events) data[name] = type is null ? new JsonObject { ["type"] = "object" } : schemas.OfResponse(type);
        return schemas.Add("StreamEvents", new JsonObject { ["description"] = "The data of each server-sent event, by event name.", ["type"] = "object", ["properties"] = data });
    }

    [GeneratedRegex(@"\{\**([a-z]+)\}", RegexOptions.IgnoreCase)]
    private static partial Regex Parameters();
}
