using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cli.Machine;
using Holdfast.Contracts;

namespace Holdfast.Cli.Client;

/// <summary>The JSON types of the command line itself, and how it reads and prints those of the contracts.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(CheckResult))]
[JsonSerializable(typeof(VersionInfo))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(JsonObject))]
internal sealed partial class CliJson : JsonSerializerContext
{
    private static readonly ConcurrentDictionary<JsonSerializerOptions, JsonSerializerOptions> Relaxed = new();

    /// <summary>Gets the command line's own types, printed like <see cref="ForPrinting{T}"/>.</summary>
    public static CliJson Printed => field ??= new(Relax(Default.Options));

    /// <summary>A message of a contract for a terminal: quotes and accents are not escaped. Never for HTML.</summary>
    public static JsonTypeInfo<T> ForPrinting<T>() =>
        (JsonTypeInfo<T>)Relaxed.GetOrAdd(ContractJson.Of<T>().Options, Relax).GetTypeInfo(typeof(T));

    /// <summary>A response, in which a newer server may send fields that are unknown here.</summary>
    public static JsonTypeInfo<T> ForReading<T>() =>
        ContractJson.Of<T>() is { Options.UnmappedMemberHandling: JsonUnmappedMemberHandling.Skip } tolerant
            ? tolerant
            : ForPrinting<T>();

    private static JsonSerializerOptions Relax(JsonSerializerOptions options) =>
        new(options)
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
}
