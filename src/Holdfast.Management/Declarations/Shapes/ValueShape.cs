using System.Text.Json.Nodes;
using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>Translates one value between its YAML in a file and its JSON in the API.</summary>
internal abstract class ValueShape
{
    /// <summary>Returns null after reporting a mistake.</summary>
    public abstract JsonNode? Read(YamlNode node, string path, YamlReading reading);

    public abstract YamlNode Write(JsonNode value);

    /// <summary>Returns the JSON Schema of the YAML.</summary>
    public abstract JsonObject Describe();
}
