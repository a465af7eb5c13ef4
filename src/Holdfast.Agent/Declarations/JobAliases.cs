using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Agent.Declarations;

/// <summary>
/// Alternative names for job properties. They are resolved while reading, so the stored record has only the original
/// names and every version can read it.
/// </summary>
internal static class JobAliases
{
    private static readonly Dictionary<string, string> KeyByAlias = new(StringComparer.Ordinal)
    {
        ["concurrency"] = "caps",
        ["exclude-days"] = "not-on",
        ["retention"] = "keep",
        ["timezone"] = "zone",
    };

    /// <summary>Takes a job's remaining fields under their stored names, and reports any that is set twice.</summary>
    public static IReadOnlyList<(string Key, YamlNode Value)> TakeProperties(YamlFields fields, YamlReading reading)
    {
        var given = fields.TakeRest();
        var properties = new List<(string, YamlNode)>();
        foreach (var (name, value) in given)
        {
            if (!KeyByAlias.TryGetValue(name, out var key))
            {
                var isVerify = name == "run" && value is YamlScalarNode { Value: "verify" };
                properties.Add((name, isVerify ? new YamlScalarNode("proof") : value));
            }
            else if (given.Any(other => other.Key == key))
            {
                reading.Report(fields.PathOf(name), $"is an alias of {key}; set only one of them.", value);
            }
            else
            {
                reading.Give(fields.PathOf(key), value); // Validation errors for the key point to the alias's line.
                properties.Add((key, value));
            }
        }

        return properties;
    }
}
