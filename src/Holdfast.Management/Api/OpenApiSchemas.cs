using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Management.Api;

/// <summary>
/// Builds the schemas of the OpenAPI document from the serializer's metadata. Records and enums become components.
/// </summary>
/// <remarks>
/// A request may omit fields that a response always has, so a record that is used in both gets a second component with
/// the suffix <c>Input</c>. <see cref="JsonSchemaExporter"/> describes only scalars here, because it inlines nested
/// records and does not distinguish reading from writing.
/// </remarks>
internal sealed class OpenApiSchemas
{
    private readonly SortedDictionary<string, JsonObject> _components = new(StringComparer.Ordinal);
    private readonly HashSet<(JsonTypeInfo Type, Direction Direction)> _visited = [];

    /// <param name="responses">Every response type. The names of request components depend on them.</param>
    public OpenApiSchemas(IEnumerable<JsonTypeInfo> responses)
    {
        foreach (var response in responses)
            OfResponse(response);
    }

    private enum Direction
    {
        Request,
        Response,
    }

    public JsonObject OfRequest(JsonTypeInfo type) => Describe(type, Direction.Request);

    public JsonObject OfResponse(JsonTypeInfo type) => Describe(type, Direction.Response);

    /// <summary>Adds a component and returns a reference to it.</summary>
    /// <exception cref="InvalidOperationException">Another schema has this name.</exception>
    public JsonObject Add(string name, JsonObject schema)
    {
        if (!_components.TryAdd(name, schema) && !JsonNode.DeepEquals(_components[name], schema))
            throw new InvalidOperationException($"Two different API schemas are named {name}. Rename one of them.");
        return Reference(name);
    }

    /// <summary>The value of <c>components.schemas</c>.</summary>
    public JsonObject Components() =>
        new(_components.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value.DeepClone())));

    private JsonObject Describe(JsonTypeInfo type, Direction direction)
    {
        if (Nullable.GetUnderlyingType(type.Type) is { } underlying)
            return Describe(type.Options.GetTypeInfo(underlying), direction);
        if (OpenApiConverterSchemas.Of(type.Converter.GetType()) is { } converted)
            return (string?)converted["type"] == "string" ? converted : Add(NameOf(type.Type), converted);

        return type.Kind switch
        {
            JsonTypeInfoKind.Object => DescribeRecord(type, direction),
            JsonTypeInfoKind.Enumerable => new() { ["type"] = "array", ["items"] = Element() },
            JsonTypeInfoKind.Dictionary => new() { ["type"] = "object", ["additionalProperties"] = Element() },
            _ => DescribeScalar(type),
        };

        JsonObject Element() => Describe(type.Options.GetTypeInfo(type.ElementType!), direction);
    }

    private JsonObject DescribeScalar(JsonTypeInfo type)
    {
        var options = new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true };
        var schema = type.GetJsonSchemaAsNode(options) as JsonObject ?? [];
        if (schema.ContainsKey("enum"))
            schema.Insert(0, "type", "string");
        return type.Type.IsEnum ? Add(NameOf(type.Type), schema) : schema;
    }

    private JsonObject DescribeRecord(JsonTypeInfo type, Direction direction)
    {
        var isRequest = direction == Direction.Request;
        var isInResponses = _visited.Any(seen => seen.Type.Type == type.Type && seen.Direction == Direction.Response);
        var name = NameOf(type.Type) + (isRequest && isInResponses ? "Input" : "");
        if (!_visited.Add((type, direction)))
            return Reference(name);

        JsonObject properties = [];
        JsonArray required = [];
        // A property with [JsonIgnore] is listed, but has no getter.
        foreach (var property in type.Properties.Where(property => property.Get is not null))
        {
            var (field, isRequired) = isRequest ? RequestField(property) : ResponseField(property);
            properties[property.Name] = field;
            if (isRequired)
                required.Add((JsonNode)property.Name);
        }

        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        if (required.Count > 0)
            schema["required"] = required;
        if (isRequest && type.Options.UnmappedMemberHandling == JsonUnmappedMemberHandling.Disallow)
            schema["additionalProperties"] = false;
        return Add(name, schema);
    }

    private (JsonObject Schema, bool IsRequired) RequestField(JsonPropertyInfo property)
    {
        var schema = DescribeValue(property, Direction.Request);
        if (property.IsSetNullable)
            schema = OrNull(schema);
        // Node settings have their own reader, which also accepts a size such as "10MiB".
        if (property.DeclaringType == typeof(NodeSettings) && property.Name == "bandwidth")
            schema["type"] = new JsonArray("integer", "string", "null");

        var parameter = property.AssociatedParameter;
        if (parameter is { HasDefaultValue: true, DefaultValue: { } value })
            schema["default"] = JsonSerializer.SerializeToNode(value, TypeOf(property));
        var needsArgument = parameter is { HasDefaultValue: false, IsMemberInitializer: false, IsNullable: false };
        return (schema, property.IsRequired || needsArgument);
    }

    private (JsonObject Schema, bool IsRequired) ResponseField(JsonPropertyInfo property)
    {
        var schema = DescribeValue(property, Direction.Response);
        var omitted = AttributeOf<JsonIgnoreAttribute>(property)?.Condition ?? property.Options.DefaultIgnoreCondition;
        return omitted switch
        {
            JsonIgnoreCondition.Never => (property.IsGetNullable ? OrNull(schema) : schema, true),
            JsonIgnoreCondition.WhenWritingNull => (schema, !property.IsGetNullable),
            _ => (schema, false),
        };
    }

    private JsonObject DescribeValue(JsonPropertyInfo property, Direction direction) =>
        AttributeOf<JsonConverterAttribute>(property)?.ConverterType is { } converter
            ? OpenApiConverterSchemas.Of(converter) ?? []
            : Describe(TypeOf(property), direction);

    private static JsonObject OrNull(JsonObject schema)
    {
        if (schema["type"] is not JsonValue type)
            return schema.Count == 0 ? schema : new() { ["anyOf"] = new JsonArray(schema, Null()) };

        schema["type"] = new JsonArray(type.DeepClone(), "null");
        return schema;

        static JsonObject Null() => new() { ["type"] = "null" };
    }

    private static JsonObject Reference(string name) => new() { ["$ref"] = $"#/components/schemas/{name}" };

    private static JsonTypeInfo TypeOf(JsonPropertyInfo property) =>
        property.Options.GetTypeInfo(property.PropertyType);

    private static T? AttributeOf<T>(JsonPropertyInfo property)
        where T : Attribute =>
        property.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: false).OfType<T>().SingleOrDefault();

    // Page<AlertRow> is PageAlertRow.
    private static string NameOf(Type type) =>
        type.Name.Split('`')[0] + string.Concat(type.GetGenericArguments().Select(NameOf));
}
