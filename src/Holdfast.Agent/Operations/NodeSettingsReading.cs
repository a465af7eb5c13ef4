using System.Text.Json;
using Holdfast.Cluster.Nodes;
using Holdfast.Configuration;

namespace Holdfast.Agent.Operations;

/// <summary>Reads the settings of a node as people send them: what is no setting, or no value of its kind, is told by its name. Pure.</summary>
internal static class NodeSettingsReading
{
    /// <summary>Reads them.</summary>
    /// <param name="problems">What is wrong, each with the name that it goes with, or none; then what is returned is not to be used.</param>
    public static NodeSettings Read(JsonElement asked, out List<(string Name, string Message)> problems)
    {
        var wrong = problems = [];
        if (asked.ValueKind != JsonValueKind.Object)
        {
            wrong.Add(("settings", "must be an object, such as { \"jobs\": 2 }."));
            return NodeSettings.None;
        }

        return asked.EnumerateObject().Aggregate(NodeSettings.None, (settings, item) => item.Name switch
        {
            "description" => settings with { Description = Text(item) },
            "jobs" => settings with { Jobs = Number(item) },
            "bandwidth" => settings with { Bandwidth = Rate(item) },
            "diskFreePercent" => settings with { DiskFreePercent = Number(item) },
            "memoryFreePercent" => settings with { MemoryFreePercent = Number(item) },
            "storeMilliseconds" => settings with { StoreMilliseconds = Number(item) },
            "power" => settings with { Power = Text(item) },
            "powerPassword" => settings with { PowerPassword = Text(item) },
            "secondAddress" => settings with { SecondAddress = Text(item)?.ToLowerInvariant() },
            "vote" => settings with { Vote = Text(item) },
            "revision" => settings with { Revision = Text(item) },
            _ => Unknown(settings, item.Name),
        });

        NodeSettings Unknown(NodeSettings settings, string name)
        {
            wrong.Add(("", NearestName.Sentence("setting", name, NodeSettingsRules.NamesOf(NodeKind.Member))));
            return settings;
        }

        string? Text(JsonProperty item)
        {
            if (item.Value.ValueKind is JsonValueKind.String) return item.Value.GetString()!.Trim() is { Length: > 0 } text ? text : null;
            if (item.Value.ValueKind is not JsonValueKind.Null) wrong.Add((item.Name, item.Name == "powerPassword" ? "must be a string." : $"is {item.Value}; it must be a string."));
            return null;
        }

        long? Rate(JsonProperty item)
        {
            if (item.Value.ValueKind is not JsonValueKind.String) return Long(item);
            if (Text(item) is not { } text) return null;
            if (ByteSize.TryParseRate(text, out var bytes)) return bytes;
            wrong.Add((item.Name, $"is '{text}'; it must be a size such as 500K, 10M or 1G."));
            return null;
        }

        // What is beyond a number's range is beyond its bounds too, and told so.
        int? Number(JsonProperty item) => Long(item) is { } number ? (int)Math.Clamp(number, int.MinValue, int.MaxValue) : null;

        long? Long(JsonProperty item)
        {
            if (item.Value.ValueKind is JsonValueKind.Number && item.Value.TryGetInt64(out var number)) return number;
            if (item.Value.ValueKind is not JsonValueKind.Null) wrong.Add((item.Name, $"is {item.Value}; it must be a whole number."));
            return null;
        }
    }
}
