using System.Text.Json.Nodes;
using Holdfast.Configuration;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>A secret, which a file refers to. Until it is resolved, its JSON is that reference.</summary>
/// <param name="isUrl">Whether it is a URL, which may be written out because only some contain a credential.</param>
internal sealed class SecretShape(bool isUrl) : ValueShape
{
    private static readonly string[] Sources = [SecretReference.File, SecretReference.Variable, SecretReference.Sealed];

    public static SecretShape Password { get; } = new(isUrl: false);

    public static SecretShape Url { get; } = new(isUrl: true);

    /// <summary>Whether a value must not be shown.</summary>
    public bool Hides(string value) =>
        !isUrl || !Uri.TryCreate(value, UriKind.Absolute, out var url) || url.PathAndQuery != "/";

    public override JsonNode? Read(YamlNode node, string path, YamlReading reading)
    {
        if (isUrl && node is YamlScalarNode)
            return reading.Text(node, path);
        if (
            node is YamlMappingNode { Children: [{ Key: YamlScalarNode { Value: { } source }, Value: var name }] }
            && Sources.Contains(source)
        )
            return reading.Text(name, $"{path}.{source}") is { } text ? new JsonObject { [source] = text } : null;
        reading.Report(path, "must be a reference: { file: PATH }, { env: VARIABLE } or { secret: NAME }.", node);
        return null;
    }

    public override YamlNode Write(JsonNode value)
    {
        if (value is not JsonObject reference)
            return ScalarShape.Text.Write(value);
        var map = new YamlMappingNode { Style = MappingStyle.Flow };
        foreach (var (source, name) in reference)
            map.Add(source, ScalarShape.Text.Write(name!));
        return map;
    }

    public override JsonObject Describe() =>
        new()
        {
            ["type"] = isUrl ? new JsonArray("object", "string") : "object",
            ["properties"] = new JsonObject(
                Sources.Select(source => KeyValuePair.Create(source, (JsonNode?)ScalarShape.Text.Describe()))
            ),
            ["additionalProperties"] = false,
            ["minProperties"] = 1,
            ["maxProperties"] = 1,
        };
}
