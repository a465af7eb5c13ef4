using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Alerts;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that delete channels, rules and report schedules.</summary>
internal static class AlertPreviews
{
    public static async Task<string[]> RemoveChannelAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        if ((await agent.CallAsync(AlertApi.ListChannels, stop)).All(channel => channel.Name != name))
            throw NotFound("channel", name, "alert channel");
        var rules = (await agent.CallAsync(AlertApi.ListRules, stop)).Where(rule =>
            rule.DeliversTo?.Contains(name) == true
        );
        return
        [
            $"Would delete channel {name} and its queued notifications.",
            .. DryRun.List("Rules that notify it", rules.Select(rule => rule.Name)),
        ];
    }

    public static async Task<string[]> RemoveRuleAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var rule = (await agent.CallAsync(AlertApi.ListRules, stop)).FirstOrDefault(one => one.Name == name)
            ?? throw NotFound("alert-rule", name, "alert rule");
        return DefaultAlertRules.All.FirstOrDefault(one => one.Name == name) is { } builtIn
            ? SettingChanges.Between($"built-in rule {name}", rule, builtIn)
            :
            [
                $"Would delete rule {name} ({Phrases.Word(rule.Severity)}).",
                .. DryRun.List("It notifies", rule.DeliversTo ?? []),
            ];
    }

    public static async Task<string[]> RemoveReportAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var report = (await agent.CallAsync(ReportApi.ListSchedules, stop)).FirstOrDefault(one => one.Name == name)
            ?? throw NotFound("report", name, "report");
        return [$"Would delete the {report.Schedule.Period} report {name} to channel {report.Schedule.Channel}."];
    }

    private static HoldfastException NotFound(string kind, string name, string command) =>
        new(
            ErrorKind.NotFound,
            $"{kind}.not-found",
            $"There is no {command} {name}.",
            $"See 'holdfast {command} list'."
        );
}
