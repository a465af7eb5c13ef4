using System.Text.Json.Serialization;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>Alerts, their rules, channels and state as JSON: in the cluster's store and on webhooks.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectNullableAnnotations = true,
    Converters = [typeof(CamelCaseEnum<AlertSeverity>), typeof(CamelCaseEnum<AlertTrigger>), typeof(CamelCaseEnum<AlertStatus>), typeof(CamelCaseEnum<MailSecurity>),
        typeof(CamelCaseEnum<WebhookFormat>)])]
[JsonSerializable(typeof(AlertState))]
[JsonSerializable(typeof(AlertRules))]
[JsonSerializable(typeof(AlertChannels))]
[JsonSerializable(typeof(AlertMutes))]
[JsonSerializable(typeof(Alert))]
[JsonSerializable(typeof(AlertMessage))]
[JsonSerializable(typeof(WebhookBody))]
public sealed partial class AlertJson : JsonSerializerContext;
