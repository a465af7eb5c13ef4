using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Settings;

/// <summary>The settings as people send them: a name that means nothing is refused, because what was meant would silently stay as it was.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(ManagementSettings))]
[JsonSerializable(typeof(ConfigurationExport))]
[JsonSerializable(typeof(ConfigurationRequest))]
[JsonSerializable(typeof(DatabaseAsked))]
[JsonSerializable(typeof(DatabaseReport))]
public sealed partial class SettingsJson : JsonSerializerContext;
