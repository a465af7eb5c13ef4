using System.Text.Json.Serialization;
using Holdfast.Contracts;
using Holdfast.Protection.Inventory;

namespace Holdfast.Workers.Machines;

/// <summary>The inventory as <c>--json</c> prints it.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(CamelCaseEnum<SharedVolumeStatus>)])]
[JsonSerializable(typeof(MachineVolumes))]
internal sealed partial class VolumesJson : JsonSerializerContext;
