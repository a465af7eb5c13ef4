using System.Text.Json.Serialization;

namespace Holdfast.DisasterRecovery.Storage;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StandIn))]
[JsonSerializable(typeof(VolumeFailback))]
internal sealed partial class StorageJson : JsonSerializerContext;
