using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;

namespace Holdfast.Contracts.Client;

/// <summary>How a client reads and prints the messages of the contracts.</summary>
[JsonSerializable(typeof(JsonObject))]
public sealed partial class ClientJson : JsonSerializerContext
{
    private static readonly ConcurrentDictionary<JsonSerializerOptions, JsonSerializerOptions> Relaxed = new();

    /// <summary>A message of a contract for a terminal: quotes and accents are not escaped. Never for HTML.</summary>
    public static JsonTypeInfo<T> ForPrinting<T>() =>
        (JsonTypeInfo<T>)Relaxed.GetOrAdd(ContractJson.Of<T>().Options, Relax).GetTypeInfo(typeof(T));

    /// <summary>A response, in which a newer server may send fields that are unknown here.</summary>
    public static JsonTypeInfo<T> ForReading<T>() =>
        ContractJson.Of<T>() is { Options.UnmappedMemberHandling: JsonUnmappedMemberHandling.Skip } tolerant
            ? tolerant
            : ForPrinting<T>();

    public static JsonSerializerOptions Relax(JsonSerializerOptions options) =>
        new(options)
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
}
