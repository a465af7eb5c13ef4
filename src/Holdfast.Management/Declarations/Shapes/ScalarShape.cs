using System.Globalization;
using System.Text.Json.Nodes;
using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>A text, number, boolean, duration or choice.</summary>
internal sealed class ScalarShape(
    JsonObject schema,
    Func<string, JsonNode?> parse,
    Func<string, string> complaint,
    Func<JsonNode, YamlNode> write
) : ValueShape
{
    public static ScalarShape Text { get; } =
        new(OfType("string"), text => text, _ => "", value => DeclarationWriter.Scalar((string)value!));

    public static ScalarShape WholeNumber { get; } =
        new(
            OfType("integer"),
            text => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null,
            text => $"'{text}' is not a whole number.",
            Plain
        );

    public static ScalarShape Number { get; } =
        new(
            new() { ["type"] = new JsonArray("number", "null") },
            text =>
                double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
                && double.IsFinite(number)
                    ? number
                    : null,
            text => $"'{text}' is not a number.",
            Plain
        );

    public static ScalarShape Boolean { get; } =
        new(OfType("boolean"), text => Booleans.Parse(text), text => $"is '{text}'; it must be true or false.", Plain);

    /// <summary>Gets a duration such as <c>5m</c>, which the API has in seconds.</summary>
    public static ScalarShape Duration { get; } =
        new(
            OfType("string"),
            text => Durations.TryParse(text, out var span) ? span.TotalSeconds : null,
            Durations.Complaint,
            value => DeclarationWriter.Scalar(Durations.Format(TimeSpan.FromSeconds((double)value)))
        );

    /// <param name="names">As in the API. Files have them in lower case, as commands do.</param>
    public static ScalarShape Choice(IReadOnlyList<string> names)
    {
        List<string> words = [.. names.Select(name => name.ToLowerInvariant())];
        return new(
            new() { ["enum"] = new JsonArray([.. words.Select(word => (JsonNode)word)]) },
            text => names.FirstOrDefault(name => name.Equals(text, StringComparison.OrdinalIgnoreCase)),
            text => NearestName.Sentence("value", text, words),
            value => DeclarationWriter.Scalar(((string)value!).ToLowerInvariant())
        );
    }

    public override JsonNode? Read(YamlNode node, string path, YamlReading reading)
    {
        if (reading.Text(node, path) is not { } text)
            return null;
        var value = parse(text);
        if (value is null)
            reading.Report(path, complaint(text), node);
        return value;
    }

    public override YamlNode Write(JsonNode value) => write(value);

    public override JsonObject Describe() => schema.DeepClone().AsObject();

    private static JsonObject OfType(string type) => new() { ["type"] = type };

    private static YamlScalarNode Plain(JsonNode value) => new(value.ToJsonString());
}
