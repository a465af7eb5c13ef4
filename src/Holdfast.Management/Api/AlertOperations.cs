using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using static Holdfast.Management.Api.Answering;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Alerts, and what makes and carries them.</summary>
internal sealed class AlertOperations(AlertService alerts, AlertDesk desk, RepositoryDatabase repository)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/alerts", AccessLevel.Viewer, "Lists active or closed alerts.", RestJson.Default.PageAlertRow, async (http, _) => Text(http, "state") is "closed"
            ? await repository.Alerts.ListAsync(Paged(http, new AlertsQuery("closed", Text(http, "rule"), Text(http, "subject"), Text(http, "severity"))), http.RequestAborted)
            : new Page<AlertRow>([.. alerts.State.Alerts.Values.Select(AlertStore.RowOf).Where(row => row.State != "closed" && Is(row.State, Text(http, "state")) && Is(row.Rule, Text(http, "rule")) && Is(row.Subject, Text(http, "subject")) && Is(row.Severity, Text(http, "severity"))).OrderByDescending(row => row.Opened)], null))
            with { Query = Described(("state", "open or acknowledged (both by default), or closed."), ("rule", "Filter by rule."), ("subject", "Filter by subject."), ("severity", "Filter by severity.")) },
        Send("POST", "/alerts/{id}/acknowledge", AccessLevel.Operator, "Acknowledges an alert and stops its escalation.", RestJson.Default.AlertComment, ApiJson.Default.Done, async (http, by, body) =>
        {
            await alerts.TellAsync(new AlertInput.Acknowledged(NodeApi.Part(http, "id"), by.Name, body.Comment), http.RequestAborted);
            return new Done($"Alert acknowledged by {by.Name}.");
        }),
        Get("/alert-rules", AccessLevel.Viewer, "Lists alert rules with their channels and delivery problems.", AlertApiJson.Default.ImmutableArrayAlertRule, (_, _) => Task.FromResult<ImmutableArray<AlertRule>>([.. desk.Rules.Select(AlertDesk.Numbered).Select(alerts.Report().Annotate)])),
        Send("PUT", "/alert-rules/{name}", AccessLevel.Admin, "Creates or replaces an alert rule.", AlertApiJson.Default.AlertRule, ApiJson.Default.Done, async (http, by, rule) =>
        {
            await desk.PutRuleAsync(NodeApi.Part(http, "name"), rule, by, http.RequestAborted);
            return new Done($"Rule {rule.Name} saved. {alerts.Report().Annotate(rule).Problem}".TrimEnd());
        }),
        Act("DELETE", "/alert-rules/{name}", AccessLevel.Admin, "Deletes an alert rule, or resets a built-in rule to its defaults.", async (http, by) =>
        {
            await desk.RemoveRuleAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"Rule {NodeApi.Part(http, "name")} deleted. A built-in rule returns to its defaults.";
        }),
        Get("/channels", AccessLevel.Operator, "Lists notification channels.", AlertApiJson.Default.ImmutableArrayAlertChannel, (_, _) => Task.FromResult<ImmutableArray<AlertChannel>>([.. desk.Channels.Select(AlertDesk.Numbered).Select(alerts.Report().Annotate)])),
        Send("PUT", "/channels/{name}", AccessLevel.Admin, "Creates or replaces an email, webhook or command channel.", AlertApiJson.Default.AlertChannel, ApiJson.Default.Done, async (http, by, channel) =>
        {
            await desk.PutChannelAsync(NodeApi.Part(http, "name"), channel, by, http.RequestAborted);
            var report = alerts.Report();
            return new Done($"Channel {channel.Name} saved. {report.UsageOf(channel.Name)} {report.DefaultChannelNotice}");
        }),
        Act("DELETE", "/channels/{name}", AccessLevel.Admin, "Deletes a channel.", async (http, by) =>
        {
            await desk.RemoveChannelAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            var report = alerts.Report();
            return $"Channel {NodeApi.Part(http, "name")} deleted. {report.Warning ?? report.DefaultChannelNotice}".TrimEnd();
        }),
        Act("POST", "/channels/{name}/test", AccessLevel.Admin, "Sends a test message and returns the delivery result.", async (http, by) =>
        {
            await alerts.TestAsync(NodeApi.Part(http, "name"), by.Name, http.RequestAborted);
            return $"Channel {NodeApi.Part(http, "name")} delivered the test message. {alerts.Report().UsageOf(NodeApi.Part(http, "name"))}";
        }),
        Get("/mutes", AccessLevel.Viewer, "Lists active mutes.", AlertApiJson.Default.ImmutableArrayAlertMute, (_, _) => Task.FromResult(desk.Mutes)),
        Send("POST", "/mutes", AccessLevel.Operator, "Mutes notifications about a subject until a given time.", RestJson.Default.MuteAsked, AlertApiJson.Default.AlertMute, (http, by, asked) =>
            desk.MuteAsync(new AlertMute("", asked.Subject, asked.Until, asked.Reason), by, http.RequestAborted)),
        Act("DELETE", "/mutes/{id}", AccessLevel.Operator, "Ends a mute.", async (http, by) =>
        {
            await desk.UnmuteAsync(NodeApi.Part(http, "id"), by, http.RequestAborted);
            return "Mute ended.";
        }),
    ];

    private static bool Is(string value, string? wanted) => wanted is null || value == wanted;
}
