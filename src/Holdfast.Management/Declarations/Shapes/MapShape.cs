using System.Text.Json.Nodes;
using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>A map with known keys. Other properties of its JSON are neither written nor compared.</summary>
internal sealed class MapShape(IReadOnlyList<ShapeField> fields) : ValueShape
{
    public IReadOnlyList<ShapeField> Fields => fields;

    /// <summary>Gets its secrets, including those of nested maps.</summary>
    public IEnumerable<SecretField> Secrets =>
        fields.SelectMany(one =>
            one.Shape switch
            {
                SecretShape secret => [new SecretField(one.Key, [one.JsonName], secret)],
                MapShape map => map.Secrets.Select(inner => inner.Below(one)),
                _ => [],
            }
        );

    public override JsonNode? Read(YamlNode node, string path, YamlReading reading) =>
        YamlFields.Of(node, path, reading) is { } given ? Read(given, "map", node, reading) : null;

    /// <param name="noun">What an error about an unknown key calls the map.</param>
    public JsonObject Read(YamlFields given, string noun, YamlNode node, YamlReading reading)
    {
        JsonObject value = [];
        foreach (var field in fields)
        {
            var (child, path) = (given.Take(field.Key), given.PathOf(field.Key));
            if (child is null && field.IsRequired)
                reading.Report(path, "is required.", node);
            else if (child is YamlScalarNode { Value: "null" or "~" } && field.Shape == ScalarShape.Number)
                value[field.JsonName] = null; // Overrides the threshold of a built-in rule.
            else if (child is not null)
                value[field.JsonName] = field.Shape.Read(child, path, reading);
        }

        given.RefuseRest(noun);
        return value;
    }

    public override YamlMappingNode Write(JsonNode value)
    {
        var map = new YamlMappingNode();
        foreach (var field in fields)
        {
            if (value.AsObject().TryGetPropertyValue(field.JsonName, out var child))
                map.Add(field.Key, child is null ? new YamlScalarNode("null") : field.Shape.Write(child));
        }

        return map;
    }

    public override JsonObject Describe() =>
        new()
        {
            ["type"] = "object",
            ["properties"] = new JsonObject(
                fields.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)one.Shape.Describe()))
            ),
            ["required"] = new JsonArray([.. fields.Where(one => one.IsRequired).Select(one => (JsonNode)one.Key)]),
            ["additionalProperties"] = false,
        };

    /// <summary>Lists the values that are set, by their path in a file. A list is one value.</summary>
    public IEnumerable<(string Key, string Text)> Flatten(JsonNode? value) =>
        from field in fields
        let child = value?[field.JsonName]
        where child is not null
        from leaf in field.Shape is MapShape map
            ? map.Flatten(child).Select(inner => ($"{field.Key}.{inner.Key}", inner.Text))
            : [(field.Key, Inline(field.Shape.Write(child), isNested: false))]
        select leaf;

    /// <summary>Translates a path of the API, such as <c>escalation[0].afterSeconds</c>, into that in a file.</summary>
    public string KeyOf(string jsonPath)
    {
        var parts = jsonPath.Split('.', 2);
        var name = parts[0].Split('[')[0];
        if (fields.FirstOrDefault(one => one.JsonName == name) is not { } field)
            return jsonPath;
        var inner = (field.Shape is ListShape list ? list.Item : field.Shape) as MapShape;
        var rest = parts is [_, var tail] ? $".{inner?.KeyOf(tail) ?? tail}" : "";
        return field.Key + parts[0][name.Length..] + rest;
    }

    private static string Inline(YamlNode node, bool isNested = true) =>
        node switch
        {
            YamlSequenceNode list => $"[{string.Join(", ", list.Children.Select(item => Inline(item)))}]",
            YamlMappingNode map =>
                $"{{{string.Join(", ", map.Children.Select(entry => $"{entry.Key}: {Inline(entry.Value)}"))}}}",
            // Otherwise ["a, b"] and [a, b] would compare as equal.
            YamlScalarNode { Style: YamlDotNet.Core.ScalarStyle.DoubleQuoted, Value: { } text } when isNested =>
                Contracts.Formatting.YamlMap.Quote(text),
            _ => node.ToString(),
        };
}
