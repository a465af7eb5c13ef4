using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Alerts;

/// <summary>The services that need a request body of their own.</summary>
public enum WebhookFormat
{
    Slack,

    /// <summary>An Adaptive Card for Teams Workflows.</summary>
    Teams,

    Discord,

    /// <summary>The URL ends with the topic. The channel's secret, if any, is an access token.</summary>
    Ntfy,

    /// <summary>Events API v2. The channel's secret is the integration key.</summary>
    [JsonStringEnumMemberName("pagerduty")]
    PagerDuty,
}
