using System.Globalization;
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
[JsonSerializable(typeof(SealedManifest))]
[JsonSerializable(typeof(ManifestSecrets))]
[JsonSerializable(typeof(ManifestSaved))]
[JsonSerializable(typeof(Runbook))]
[JsonSerializable(typeof(Rebuilds.RebuildOrder))]
[JsonSerializable(typeof(Rewinds.RewindOrder))]
internal sealed partial class DisasterDocumentJson : JsonSerializerContext;

internal static class VersionedJson
{
    /// <summary>Reads a document, after checking its <c>version</c>.</summary>
    /// <exception cref="JsonException">It is invalid or too new.</exception>
    public static T Read<T>(byte[] json, int newestVersion, JsonTypeInfo<T> type) =>
        VersionOf(json) is var version && version <= newestVersion
            ? JsonSerializer.Deserialize(json, type)!
            : throw new JsonException(
                string.Create(CultureInfo.InvariantCulture, $"It has version {version}, which needs a newer Holdfast.")
            );

    /// <exception cref="JsonException">It is invalid.</exception>
    public static double VersionOf(byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        return
            document.RootElement.ValueKind == JsonValueKind.Object
            && document.RootElement.TryGetProperty("version", out var version)
            && version.ValueKind == JsonValueKind.Number
            ? version.GetDouble()
            : throw new JsonException("It has no version.");
    }
}
