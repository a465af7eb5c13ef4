using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery;

/// <summary>Keeps one record for each volume or node in a plan's parameters.</summary>
internal sealed class PlanParameters(string prefix)
{
    public static PlanParameters Volumes { get; } = new("volume:");

    public static PlanParameters Nodes { get; } = new("node:");

    public KeyValuePair<string, string> Write<T>(string name, T record, JsonTypeInfo<T> type) =>
        new(prefix + name, JsonSerializer.Serialize(record, type));

    public List<T> Read<T>(RecoveryPlan plan, JsonTypeInfo<T> type) =>
        [
            .. plan
                .Parameters.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
                .OrderBy(pair => pair.Key, StringComparer.Ordinal)
                .Select(pair => JsonSerializer.Deserialize(pair.Value, type)!),
        ];
}
