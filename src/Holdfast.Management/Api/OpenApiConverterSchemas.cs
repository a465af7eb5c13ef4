using System.Text.Json.Nodes;
using Holdfast.Cluster.Json;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Api;

/// <summary>The JSON that each custom converter writes, which the serializer's metadata cannot describe.</summary>
internal static class OpenApiConverterSchemas
{
    private static readonly Dictionary<Type, Func<JsonObject>> Schemas = new()
    {
        [typeof(NodeNameConverter)] = Text,
        [typeof(RoleNameConverter)] = Text,
        [typeof(ResourceNameConverter)] = Text,
        [typeof(EpochConverter)] = Text,
        [typeof(SecondsConverter)] = Number,
        [typeof(PolicyScheduleConverter)] = ScheduleWords.Schema,
        [typeof(ChartPointConverter)] = ChartPoint,
    };

    /// <summary>The schema for a converter type, or null if it is not one of ours.</summary>
    public static JsonObject? Of(Type converter) => Schemas.GetValueOrDefault(converter)?.Invoke();

    private static JsonObject Text() => new() { ["type"] = "string" };

    private static JsonObject Number() => new() { ["type"] = "number" };

    private static JsonObject ChartPoint() =>
        new()
        {
            ["description"] = "Time, mean and maximum.",
            ["type"] = "array",
            ["prefixItems"] = new JsonArray(
                new JsonObject { ["type"] = "string", ["format"] = "date-time" },
                Number(),
                Number()
            ),
            ["minItems"] = 3,
            ["maxItems"] = 3,
        };
}
