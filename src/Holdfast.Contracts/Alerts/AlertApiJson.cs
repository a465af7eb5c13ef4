using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Alerts;

/// <summary>Alert rules, channels and mutes in the API. Unknown fields are refused.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    Converters = [
        typeof(CamelCaseEnum<AlertSeverity>),
        typeof(CamelCaseEnum<AlertTrigger>),
        typeof(CamelCaseEnum<MailSecurity>),
        typeof(CamelCaseEnum<WebhookFormat>),
    ]
)]
[JsonSerializable(typeof(AlertRule))]
[JsonSerializable(typeof(ImmutableArray<AlertRule>))]
[JsonSerializable(typeof(AlertChannel))]
[JsonSerializable(typeof(ImmutableArray<AlertChannel>))]
[JsonSerializable(typeof(AlertMute))]
[JsonSerializable(typeof(ImmutableArray<AlertMute>))]
public sealed partial class AlertApiJson : JsonSerializerContext;
