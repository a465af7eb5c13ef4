using System.Globalization;
using System.Text;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Alerts;
using Holdfast.Management.Collecting;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Databases;
using Holdfast.Management.Fleet;
using Holdfast.Management.History;
using Holdfast.Management.Hosting;
using Holdfast.Management.Repository;
using Holdfast.Management.Syncs;

namespace Holdfast.Management.Api;

/// <summary>What a monitoring system reads, in the text format of Prometheus (version 0.0.4).</summary>
internal sealed class MetricsText(
    ClusterFollower follower, AlertService alerts, ComplianceWatch compliance, CoverageWatch coverage,
    RepositoryDatabase repository, Collector collector,
    ListWatch<SyncInfo> syncs, ListWatch<ReplicatedDatabase> databases, FleetWatch fleet, HistoryKeeper history,
    ManagementOptions options, IReadOnlyList<Action<StringBuilder>> writers)
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>Everything as it is now.</summary>
    public string Write()
    {
        var text = new StringBuilder();
        Family(text, "holdfast_management_info", "Node and epoch of the management service.", [($"node=\"{Label(options.Node)}\",epoch=\"{options.Epoch}\"", 1)]);
        Family(text, "holdfast_database_up", "Whether the history database is available.", [("", repository.State.IsUp ? 1 : 0)]);
        Family(text, "holdfast_journal_behind", "Journal entries of a node that have not been collected yet.", collector.Standings.Where(standing => standing.Value.Behind is not null).Select(standing => ($"node=\"{Label(standing.Key)}\"", (double)standing.Value.Behind!.Value)));
        if (follower.Status is { } cluster) OfCluster(text, cluster);
        Family(text, "holdfast_alerts", "Alerts that are not closed.", alerts.State.Alerts.Values.Where(alert => alert.Status != AlertStatus.Closed).GroupBy(alert => (Severity: alert.Severity.ToString().ToLowerInvariant(), State: alert.Status.ToString().ToLowerInvariant()))
            .Select(group => ($"severity=\"{group.Key.Severity}\",state=\"{group.Key.State}\"", (double)group.Count())));
        Family(text, "holdfast_alert_rules_undeliverable", "Enabled alert rules without a working channel.", [("", alerts.Report().UndeliverableRules.Length)]);
        Family(text, "holdfast_alerts_dropped", "Alerts and notifications discarded so far: over a limit, or undeliverable.", [("", alerts.State.Dropped)]);
        Family(text, "holdfast_thing_rpo_met", "Whether the RPO of a protected item is met; absent if unknown.", compliance.Things.Where(thing => thing.State != ComplianceState.Unknown).Select(thing => (LabelsOf(thing), thing.State == ComplianceState.Met ? 1d : 0)));
        Family(text, "holdfast_thing_age_seconds", "Age of the newest recovery point of a protected item.", compliance.Things.Where(thing => thing.AgeSeconds is not null).Select(thing => (LabelsOf(thing), thing.AgeSeconds!.Value)));
        CoverageMetrics.Write(text, coverage.Latest);
        SyncMetrics.Write(text, syncs.Items);
        DatabaseMetrics.Write(text, databases.Items);
        FleetMetrics.Write(text, fleet.Latest);
        foreach (var write in writers) write(text);
        return text.ToString();
    }

    private void OfCluster(StringBuilder text, ClusterStatus cluster)
    {
        Family(text, "holdfast_store_ok", "Whether the cluster has quorum.", [("", cluster.Store == "no-quorum" ? 0 : 1)]);
        Family(text, "holdfast_node_up", "Whether a node holds a valid lease.", cluster.Nodes.Select(node => ($"node=\"{Label(node.Name)}\"", node.State == "up" ? 1d : 0)));
        Family(text, "holdfast_role_online", "Whether a role is online.", cluster.Roles.Select(role => ($"role=\"{Label(role.Name)}\",node=\"{Label(role.Owner ?? "")}\"", role.State == "online" ? 1d : 0)));
        Family(text, "holdfast_role_failed", "Whether a role should be online, but has failed or is blocked.", cluster.Roles.Select(role => ($"role=\"{Label(role.Name)}\"", role.Desired == DesiredState.Online && (role.State == "failed" || role.Blocked) ? 1d : 0)));
        var stored = history.Report(cluster);
        Family(text, "holdfast_history_complete", "Whether the history is complete.", [("", stored.Complete ? 1 : 0)]);
        if (stored.Redundant is { } redundant)
            Family(text, "holdfast_history_redundant", "Whether the history is redundant.", [("", redundant ? 1 : 0)]);
    }

    private static string LabelsOf(ThingCompliance thing) => $"thing=\"{Label(thing.Key)}\",policy=\"{Label(thing.Policy)}\"";

    internal static void Family(StringBuilder text, string name, string help, IEnumerable<(string Labels, double Value)> samples, string type = "gauge")
    {
        var written = false;
        foreach (var (labels, value) in samples)
        {
            if (!written) text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {help}\n# TYPE {name} {type}\n");
            written = true;
            text.Append(name);
            if (labels.Length > 0) text.Append('{').Append(labels).Append('}');
            text.Append(' ').Append(value.ToString("R", CultureInfo.InvariantCulture)).Append('\n');
        }
    }

    /// <summary>Writes a gauge without the samples whose value is unknown.</summary>
    internal static void Gauge(StringBuilder text, string name, string help, IEnumerable<(string Labels, double? Value)> samples) =>
        Family(text, name, help, samples.Where(sample => sample.Value is not null).Select(sample => (sample.Labels, sample.Value!.Value)));

    internal static string Label(string value) => value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
