using System.Text.Json.Nodes;
using Holdfast.Configuration;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>A list. As everywhere in configuration files, one text is a list of one.</summary>
internal sealed class ListShape(ValueShape item) : ValueShape
{
    public ValueShape Item => item;

    public override JsonNode? Read(YamlNode node, string path, YamlReading reading)
    {
        if (node is YamlSequenceNode list)
            return new JsonArray([
                .. list.Children.Select((one, index) => item.Read(one, $"{path}[{index}]", reading)),
            ]);
        if (node is YamlScalarNode && item is ScalarShape)
            return new JsonArray(item.Read(node, path, reading));
        reading.Report(path, "must be a list.", node);
        return null;
    }

    public override YamlNode Write(JsonNode value) =>
        new YamlSequenceNode(value.AsArray().Select(one => item.Write(one!)))
        {
            Style = item is ScalarShape ? SequenceStyle.Flow : SequenceStyle.Block,
        };

    public override JsonObject Describe()
    {
        var list = new JsonObject { ["type"] = "array", ["items"] = item.Describe() };
        return item is ScalarShape ? new() { ["anyOf"] = new JsonArray(list, item.Describe()) } : list;
    }
}
