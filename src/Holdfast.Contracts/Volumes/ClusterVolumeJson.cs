using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Volumes;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(CamelCaseEnum<VolumeState>), typeof(CamelCaseEnum<VolumeMountState>)]
)]
[JsonSerializable(typeof(ClusterVolumeList))]
[JsonSerializable(typeof(VolumeCreateRequest))]
[JsonSerializable(typeof(VolumeCreation))]
[JsonSerializable(typeof(VolumeMaintenance))]
public sealed partial class ClusterVolumeJson : JsonSerializerContext;
