using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Policies;

/// <summary>Compliance as JSON, for the API.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(CamelCaseEnum<ThingKind>), typeof(CamelCaseEnum<ComplianceState>)])]
[JsonSerializable(typeof(ThingCompliance))]
[JsonSerializable(typeof(ImmutableArray<ThingCompliance>))]
public sealed partial class ComplianceJson : JsonSerializerContext;
