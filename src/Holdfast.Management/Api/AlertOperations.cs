using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Management.Alerts;
using Holdfast.Management.Link;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Alerts, and what makes and carries them.</summary>
internal sealed class AlertOperations(
    AlertService alerts, AlertDesk desk, RepositoryDatabase repository, FormatGuard format, AuditClient audit)
{
    private const int ChannelOptionsFormat = 4;

    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        AlertApi.List.HandledBy(async (http, _) => Text(http, "state") is "closed"
            ? await repository.Alerts.ListAsync(Paged(http, new AlertsQuery("closed", Text(http, "rule"), Text(http, "subject"), Text(http, "severity"))), http.RequestAborted)
            : new Page<AlertRow>([.. alerts.State.Alerts.Values.Where(alert => alert.Status is AlertStatus.Open or AlertStatus.Acknowledged).Select(AlertStore.RowOf).Where(row => Is(row.State, Text(http, "state")) && Is(row.Rule, Text(http, "rule")) && Is(row.Subject, Text(http, "subject")) && Is(row.Severity, Text(http, "severity"))).OrderByDescending(row => row.Opened)], null)),
        AlertApi.Get.HandledBy((http, _) => FindAsync(NodeApi.Part(http, "id"), http.RequestAborted)),
        AlertApi.Acknowledge.HandledBy(async (http, by, body) =>
        {
            await alerts.TellAsync(new AlertInput.Acknowledged(NodeApi.Part(http, "id"), by.Name, body.Comment), http.RequestAborted);
            var alert = await FindAsync(NodeApi.Part(http, "id"), CancellationToken.None);
            await audit.RecordAsync(by.Did($"acknowledged alert {alert.Id} ({alert.Rule}, {alert.Subject})"));
            return new Done($"Alert acknowledged by {by.Name}.");
        }),
        AlertApi.ListRules.HandledBy((_, _) => Task.FromResult<ImmutableArray<AlertRule>>([.. desk.Rules.Select(AlertDesk.Numbered).Select(alerts.Report().Annotate)])),
        AlertApi.PutRule.HandledBy(async (http, by, rule) =>
        {
            if (rule.Trigger == AlertTrigger.CoverageGap) await format.RequireAsync("A rule for coverage gaps", http.RequestAborted, Coverage.CoverageSignals.SinceFormat);
            if (rule.Trigger is AlertTrigger.VmPaused or AlertTrigger.VmUnresponsive) await format.RequireAsync("A rule for virtual machines", http.RequestAborted, Alerts.Sources.VmSignals.SinceFormat);
            if (rule.Trigger is >= AlertTrigger.TokenExpiring and <= AlertTrigger.SsoUnavailable) await format.RequireAsync("A rule for tokens or sign-in", http.RequestAborted, People.SignInRecord.SinceFormat);
            if (rule.Trigger is >= AlertTrigger.FleetMachineSilent and <= AlertTrigger.FleetServerProblem) await format.RequireAsync("A rule for the fleet", http.RequestAborted, Contracts.Fleet.FleetServerLink.SinceFormat);
            if (rule.Trigger == AlertTrigger.ReportFailed) await format.RequireAsync("A rule for reports", http.RequestAborted, Reports.ReportStore.SinceFormat);
            if (rule.Trigger >= AlertTrigger.RecoveryProblem) await format.RequireAsync("A rule for recoveries, syncs, databases, vaults or the history", http.RequestAborted);
            await desk.PutRuleAsync(NodeApi.Part(http, "name"), rule, by, http.RequestAborted);
            return new Done($"Rule {rule.Name} saved. {alerts.Report().Annotate(rule).Problem}".TrimEnd());
        }),
        AlertApi.DeleteRule.HandledBy(async (http, by) =>
        {
            await desk.RemoveRuleAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"Rule {NodeApi.Part(http, "name")} deleted. A built-in rule returns to its defaults.";
        }),
        AlertApi.ListChannels.HandledBy((_, _) => Task.FromResult<ImmutableArray<AlertChannel>>([.. desk.Channels.Select(AlertDesk.Numbered).Select(alerts.Report().Annotate)])),
        AlertApi.PutChannel.HandledBy(async (http, by, channel) =>
        {
            // An older node cannot read any channel once one of them has an unknown field.
            if (channel is { MinSeverity: not null } or { Webhook.Format: not null } or { Mail.OAuth: not null })
                await format.RequireAsync(
                    "A channel with a severity, a format or OAuth", http.RequestAborted, ChannelOptionsFormat);
            await desk.PutChannelAsync(NodeApi.Part(http, "name"), channel, by, http.RequestAborted);
            var report = alerts.Report();
            var saved = $"Channel {channel.Name} saved. {report.UsageOf(channel.Name)} {report.DefaultChannelNotice}";
            return new Done($"{saved} {WebhookPayloads.WarningFor(channel.Webhook)}".TrimEnd());
        }),
        AlertApi.DeleteChannel.HandledBy(async (http, by) =>
        {
            await desk.RemoveChannelAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            var report = alerts.Report();
            return $"Channel {NodeApi.Part(http, "name")} deleted. {report.Warning ?? report.DefaultChannelNotice}".TrimEnd();
        }),
        AlertApi.TestChannel.HandledBy(async (http, by) =>
        {
            await alerts.TestAsync(NodeApi.Part(http, "name"), by.Name, http.RequestAborted);
            return $"Channel {NodeApi.Part(http, "name")} delivered the test message. {alerts.Report().UsageOf(NodeApi.Part(http, "name"))}";
        }),
        AlertApi.ListMutes.HandledBy((_, _) => Task.FromResult(desk.Mutes)),
        AlertApi.Mute.HandledBy((http, by, asked) =>
            desk.MuteAsync(new AlertMute("", asked.Subject, asked.Until, asked.Reason), by, http.RequestAborted)),
        AlertApi.Unmute.HandledBy(async (http, by) =>
        {
            await desk.UnmuteAsync(NodeApi.Part(http, "id"), by, http.RequestAborted);
            return "Mute ended.";
        }),
    ];

    private async Task<AlertRow> FindAsync(string id, CancellationToken cancellationToken) =>
        alerts.State.Alerts.Values.FirstOrDefault(alert => alert.Id == id && alert.Status != AlertStatus.Pending) is { } known ? AlertStore.RowOf(known)
        : await repository.Alerts.FindAsync(id, cancellationToken) ?? throw new HoldfastException(ErrorKind.NotFound, "alert.not-found", $"No alert has the ID {id}.", "See 'holdfast alert list'.");

    private static bool Is(string value, string? wanted) => wanted is null || value == wanted;
}
