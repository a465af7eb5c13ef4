using System.Collections.Immutable;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Alerts;

/// <summary>The operations on alerts, their rules, channels and mutes.</summary>
public static class AlertApi
{
    private static readonly ApiGroup Group = new(ApiArea.Alerts, ApiServers.Rest);

    public static Contract<Page<AlertRow>> List =>
        new(Group, "/alerts", "Lists active or closed alerts.")
        {
            Query =
            [
                ("state", "open or acknowledged (both by default), or closed."),
                ("rule", "Filter by rule."),
                ("subject", "Filter by subject."),
                ("severity", "Filter by severity."),
                .. HistoryApi.Paging,
            ],
        };

    public static Contract<AlertRow> Get => new(Group, "/alerts/{id}", "Gets an active or closed alert.");

    public static Contract<AlertComment, Done> Acknowledge =>
        new(Group, "POST /alerts/{id}/acknowledge", Controls, [], "Acknowledges an alert and stops its escalation.")
        {
            ReadOnlyFieldsOf = typeof(AlertRow),
        };

    public static Contract<ImmutableArray<AlertRule>> ListRules =>
        new(Group, "/alert-rules", "Lists alert rules with their channels and delivery problems.");

    public static Contract<AlertRule, Done> PutRule =>
        new(Group, "PUT /alert-rules/{name}", Configures, [], "Creates or replaces an alert rule.");

    public static Contract<Done> DeleteRule =>
        new(
            Group,
            "DELETE /alert-rules/{name}",
            Configures,
            [],
            "Deletes an alert rule, or resets a built-in rule to its defaults."
        );

    public static Contract<ImmutableArray<AlertChannel>> ListChannels =>
        new(Group, "/channels", "Lists notification channels.", Inspects);

    public static Contract<AlertChannel, Done> PutChannel =>
        new(
            Group,
            "PUT /channels/{name}",
            Configures | Executes,
            [],
            "Creates or replaces an email, webhook or command channel."
        );

    public static Contract<Done> DeleteChannel =>
        new(Group, "DELETE /channels/{name}", Configures, [], "Deletes a channel.");

    public static Contract<Done> TestChannel =>
        new(Group, "POST /channels/{name}/test", Executes, [], "Sends a test message and returns the delivery result.");

    public static Contract<ImmutableArray<AlertMute>> ListMutes => new(Group, "/mutes", "Lists active mutes.");

    public static Contract<MuteAsked, AlertMute> Mute =>
        new(Group, "POST /mutes", Controls, [], "Mutes notifications about a subject until a given time.")
        {
            ReadOnlyFieldsOf = typeof(AlertMute),
        };

    public static Contract<Done> Unmute => new(Group, "DELETE /mutes/{id}", Controls, [], "Ends a mute.");
}
