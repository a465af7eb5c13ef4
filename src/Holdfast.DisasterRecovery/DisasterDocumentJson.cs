using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.DisasterRecovery.Manifests;

namespace Holdfast.DisasterRecovery;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(DisasterRecoveryJournal))]
[JsonSerializable(typeof(ClusterManifest))]
[JsonSerializable(typeof(ManifestSaved))]
[JsonSerializable(typeof(Runbook))]
internal sealed partial class DisasterDocumentJson : JsonSerializerContext;

internal static class VersionedJson
{
    /// <summary>Reads a document, after checking its <c>version</c>.</summary>
    /// <exception cref="JsonException">It is invalid or too new.</exception>
    public static T Read<T>(byte[] json, int newestVersion, JsonTypeInfo<T> type)
    {
        using var document = JsonDocument.Parse(json);
        if (
            document.RootElement.ValueKind != JsonValueKind.Object
            || !document.RootElement.TryGetProperty("version", out var version)
            || version.ValueKind != JsonValueKind.Number
        )
            throw new JsonException("It has no version.");
        return version.GetDouble() <= newestVersion
            ? document.Deserialize(type)!
            : throw new JsonException($"It has version {version}, which needs a newer Holdfast.");
    }
}
