using Holdfast.Cluster.Roles;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Configuration.Secrets;

/// <summary>
/// The values under <c>environment</c>: literals, and references written as <c>NAME: { secret: SECRET }</c>. A reference
/// is stored under the key <c>NAME.secret</c>, which no variable can have, so every released value stays literal.
/// </summary>
public static class EnvironmentValues
{
    public const string Key = "environment";

    /// <summary>The record format that a reference needs.</summary>
    public const int SinceFormat = 3;

    private const string SecretKey = "secret";
    private const string Suffix = "." + SecretKey;

    /// <summary>The literal values, by variable.</summary>
    public static IEnumerable<KeyValuePair<string, string>> LiteralsOf(ResourceSpec resource) =>
        resource.Map(Key).Where(entry => !IsReference(entry.Key));

    public static IEnumerable<(string Variable, string Secret)> ReferencesOf(ResourceSpec resource) =>
        resource.Map(Key).Where(entry => IsReference(entry.Key)).Select(entry => (VariableOf(entry.Key), entry.Value));

    public static bool IsReference(string key) => key.EndsWith(Suffix, StringComparison.Ordinal);

    /// <summary>Reads the map. Mistakes are reported.</summary>
    internal static PropertyValue Read(YamlFields map, YamlReading reading)
    {
        Dictionary<string, string> entries = [];
        foreach (var (name, node) in map.TakeRest())
        {
            if (node is not YamlMappingNode reference)
                entries[name] = reading.Text(node, map.PathOf(name)) ?? "";
            else if (reference.Children is [{ Key: YamlScalarNode { Value: SecretKey }, Value: var secret }])
                entries[name + Suffix] = reading.Text(secret, map.PathOf(name + Suffix)) ?? "";
            else
                reading.Report(map.PathOf(name), "must be a string, or { secret: NAME }.", node);
        }

        return PropertyValue.Of(entries);
    }

    internal static YamlMappingNode Write(IReadOnlyDictionary<string, string> entries)
    {
        var map = new YamlMappingNode();
        foreach (var (key, text) in entries)
        {
            var value = DeclarationWriter.Scalar(text);
            if (IsReference(key))
            {
                var reference = new YamlMappingNode { { SecretKey, value } };
                reference.Style = YamlDotNet.Core.Events.MappingStyle.Flow;
                map.Add(DeclarationWriter.Scalar(VariableOf(key)), reference);
            }
            else
            {
                map.Add(DeclarationWriter.Scalar(key), value);
            }
        }

        return map;
    }

    private static string VariableOf(string key) => key[..^Suffix.Length];
}
