using System.Text.Json.Serialization;
using Holdfast.Contracts.Settings;

namespace Holdfast.Management.Settings;

/// <summary>The settings as they are kept: a newer build may have written more.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ManagementSettings))]
internal sealed partial class KeptSettingsJson : JsonSerializerContext;
