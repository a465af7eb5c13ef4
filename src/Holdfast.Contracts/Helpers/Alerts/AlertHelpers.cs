using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Helpers.Alerts;

/// <summary>Alerts that an agent sends while the management service cannot run.</summary>
public static class AlertHelpers
{
    public static HelperCall<OutageAlertRequest, OutageAlertState> NotifyOutage =>
        new("notify-outage", AlertHelperJson.Default);
}

/// <summary>One evaluation of the alert rules for a store outage.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Node">The node that reports.</param>
/// <param name="Duration">How long the outage has lasted; null once it is over.</param>
/// <param name="Documents">The alert rules, channels and mutes, by document name.</param>
/// <param name="Secrets">The decrypted secrets of the channels, by name.</param>
/// <param name="State">What the last call for this outage returned; null for the first.</param>
public sealed record OutageAlertRequest(
    string Cluster,
    string Node,
    TimeSpan? Duration,
    IReadOnlyDictionary<string, JsonElement> Documents,
    IReadOnlyDictionary<string, string?> Secrets,
    JsonElement? State
);

/// <param name="State">The alert engine's state, for the next call.</param>
/// <param name="Undelivered">How many messages wait for another attempt.</param>
/// <param name="Reports">What happened to each message that was due, one sentence each.</param>
public sealed record OutageAlertState(JsonElement State, int Undelivered, IReadOnlyList<string> Reports);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(OutageAlertRequest))]
[JsonSerializable(typeof(OutageAlertState))]
public sealed partial class AlertHelperJson : JsonSerializerContext;
